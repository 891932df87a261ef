package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.KeyValueListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.kv.KeyValueOperations;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;

@Tag("full")
class ListenerThreadContextTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = NATS.contextRunner()
            .withPropertyValues(
                    "nats.jetstream.streams.ALL.subjects=core,stream,batch,other",
                    "nats.jetstream.key-value-buckets.bucket.history=1")
            .withBean(Calls.class, () -> calls::add)
            .withBean(Listeners.class);

    interface Calls {
        void add(String call);
    }

    @AfterEach
    void resetStrategy() {
        TENANT.remove();
        SecurityContextHolder.clearContext();
        SecurityContextHolder.setStrategyName(SecurityContextHolder.MODE_THREADLOCAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "stream", "batch", "bucket"})
    void shouldLeaveNothingForTheNextMessage(String kind) {
        application.run(context ->
                assertThat(List.of(call(context, kind), call(context, kind))).containsOnly("[]"));
    }

    @ParameterizedTest
    @CsvSource({"core,false", "stream,false", "batch,false", "bucket,false", "core,true", "stream,true", "bucket,true"})
    void shouldInheritNothingFromWhoeverStartsAListener(String kind, boolean isVirtual) {
        SecurityContextHolder.setStrategyName(SecurityContextHolder.MODE_INHERITABLETHREADLOCAL);
        logIn("system");
        TENANT.set("first");

        application
                .withPropertyValues("spring.threads.virtual.enabled=" + isVirtual)
                .run(context -> assertThat(List.of(call(context, kind), call(context, kind)))
                        .containsOnly("[]"));

        assertThat(user()).isEqualTo("system");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveCallbacksAndWorkersNoInheritedValueButTheClassLoader(boolean isVirtual) {
        ClassLoader classes = new ClassLoader(getClass().getClassLoader()) {};
        TENANT.set("first");

        application
                .withClassLoader(classes)
                .withPropertyValues("spring.threads.virtual.enabled=" + isVirtual)
                .run(context -> {
                    Thread caller = Thread.currentThread();
                    JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
                    Supplier<String> seen = () -> caller.equals(Thread.currentThread()) ? "caller" : "" + TENANT.get();

                    assertThat(await().pollInSameThread()
                                    .until(
                                            () -> jetStream
                                                    .publishAsync("other", "a")
                                                    .thenApply(ack -> seen.get())
                                                    .join(),
                                            text -> !text.equals("caller")))
                            .isEqualTo("null");
                    assertThat(call(context, "stream")).isEqualTo("[]");
                    assertThat(context.getBean(Listeners.class).loaders()).containsOnly(classes);
                });
    }

    @Test
    void shouldLeaveAGlobalContextAlone() {
        SecurityContextHolder.setStrategyName(SecurityContextHolder.MODE_GLOBAL);

        application.run(context -> call(context, "stream"));

        assertThat(user()).isEqualTo("alice");
    }

    @Test
    void shouldLeaveNothingForTheNextCallback() {
        Thread caller = Thread.currentThread();
        application.run(context -> {
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
            List<CompletableFuture<String>> seen = IntStream.range(0, 200)
                    .mapToObj(i -> jetStream
                            .publishAsync("other", "a")
                            .thenApply(ack -> caller.equals(Thread.currentThread()) ? "[]" : replaceContext()))
                    .toList();

            await().until(() -> seen.stream().allMatch(CompletableFuture::isDone));
            assertThat(seen).extracting(CompletableFuture::join).containsOnly("[]");
        });
    }

    /** Returns what the listener has noted for a new message. */
    private String call(BeanFactory beans, String kind) {
        String id = UUID.randomUUID().toString();
        send(beans, kind, id);
        await().until(() -> calls.stream().anyMatch(call -> call.startsWith(id)));
        return calls.stream()
                .filter(call -> call.startsWith(id))
                .map(call -> call.substring(id.length()))
                .collect(Collectors.joining(","));
    }

    private static void send(BeanFactory beans, String kind, String text) {
        if (kind.equals("bucket")) {
            beans.getBean(KeyValueOperations.class)
                    .bucket("bucket", String.class)
                    .put(text, text);
        } else {
            beans.getBean(JetStreamOperations.class).publish(kind, text);
        }
    }

    /** Returns what the thread had. */
    private static String replaceContext() {
        String found = Stream.<@Nullable Object>of(
                        user(), TENANT.get(), MDC.get("user"), LocaleContextHolder.getLocaleContext())
                .filter(Objects::nonNull)
                .toList()
                .toString();
        logIn("alice");
        MDC.put("user", "alice");
        LocaleContextHolder.setLocale(Locale.FRENCH);
        return found;
    }

    private static void logIn(String user) {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken(user, ""));
    }

    private static @Nullable String user() {
        Authentication authentication = SecurityContextHolder.getContext().getAuthentication();
        return authentication == null ? null : authentication.getName();
    }

    static class Listeners {
        private final List<ClassLoader> loaders = new CopyOnWriteArrayList<>();
        private final Calls calls;

        Listeners(Calls calls) {
            this.calls = calls;
        }

        List<ClassLoader> loaders() {
            return loaders;
        }

        @Subscribe("core")
        void core(String text) {
            handle(text);
        }

        @JetStreamListener(stream = "ALL", subjects = "stream", consumer = "stream")
        void stream(String text) {
            handle(text);
        }

        @JetStreamListener(stream = "ALL", subjects = "batch", consumer = "batch", batch = true, batchSize = "1")
        void batch(List<String> texts) {
            texts.forEach(this::handle);
        }

        @KeyValueListener(bucket = "bucket")
        void bucket(String text) {
            handle(text);
        }

        private void handle(String text) {
            loaders.add(Thread.currentThread().getContextClassLoader());
            calls.add(text + replaceContext());
        }
    }
}
