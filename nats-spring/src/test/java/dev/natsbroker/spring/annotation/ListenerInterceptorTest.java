package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.ErrorReplyException;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.NatsListenerErrorHandler;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import dev.natsbroker.spring.support.SendInterceptor;
import io.micrometer.context.ContextRegistry;
import io.nats.client.JetStreamManagement;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.authorization.method.AuthorizationManagerBeforeReactiveMethodInterceptor;
import org.springframework.security.core.context.SecurityContextHolder;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Tag("full")
class ListenerInterceptorTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static final ScopedValue<String> TENANT = ScopedValue.newInstance();
    private static final ThreadLocal<String> LOCAL = new ThreadLocal<>();
    private static final ListenerInterceptor ACME = call -> {
        call.bind(TENANT, "acme");
        call.proceed();
    };

    private final Seen seen = new Seen(new CopyOnWriteArrayList<>());
    private JetStreamManagement streams;
    private ListenerContext context;

    record Seen(List<String> all) {
        void add(Object value) {
            all.add(value.toString());
        }
    }

    @BeforeEach
    void createStreams() throws Exception {
        streams = nats.client().jetStreamManagement();
        for (String stream : streams.getStreamNames()) {
            streams.deleteStream(stream);
        }
        streams.addStream(stream("IN", "in.>"));
        streams.addStream(stream("DEAD", "dead.>"));
    }

    @AfterEach
    void close() {
        context.close();
    }

    private static StreamConfiguration stream(String name, String subject) {
        return StreamConfiguration.builder()
                .name(name)
                .subjects(subject)
                .storageType(StorageType.Memory)
                .build();
    }

    private void start(Class<?> listener, ListenerInterceptor interceptor) {
        start(listener, interceptor, _ -> {});
    }

    private void start(
            Class<?> listener, ListenerInterceptor interceptor, Consumer<AnnotationConfigApplicationContext> more) {
        context = ListenerContext.start(nats, Map.of(), beans -> {
            beans.registerBean(Seen.class, () -> seen);
            beans.registerBean(ListenerInterceptor.class, () -> interceptor);
            beans.register(listener);
            more.accept(beans);
        });
    }

    /** The reply, or the code of an error reply. */
    private static String ask(String subject, String payload) {
        return textOf(nats.client()
                .requestWithTimeout(subject, payload.getBytes(UTF_8), LIMIT)
                .join());
    }

    private static String textOf(Message message) {
        String code = message.hasHeaders() ? message.getHeaders().getFirst(NatsHeaders.SERVICE_ERROR_CODE) : null;
        return code == null ? new String(message.getData(), UTF_8) : code;
    }

    private static void publish(String... payloads) throws Exception {
        for (String payload : payloads) {
            nats.client().jetStream().publish("in.new", payload.getBytes(UTF_8));
        }
    }

    private List<String> deadLettersWhenSettled() throws Exception {
        await().untilAsserted(() -> {
            ConsumerInfo info = streams.getConsumerInfo("IN", "c");
            assertThat(info.getNumPending() + info.getNumAckPending()).isZero();
        });
        List<String> payloads = new ArrayList<>();
        for (long i = 1; i <= streams.getStreamInfo("DEAD").getStreamState().getLastSequence(); i++) {
            payloads.add(new String(streams.getMessage("DEAD", i).getData(), UTF_8));
        }
        return payloads;
    }

    @NatsService(name = "shop", version = "1.0.0")
    record EveryKind(Seen seen) {
        @Subscribe(id = "core", subjects = "core")
        String core() {
            return TENANT.get();
        }

        @NatsEndpoint("quote")
        String quote() {
            return TENANT.get();
        }

        @JetStreamListener(id = "single", stream = "IN", consumer = "single")
        void single() {
            seen.add(TENANT.get());
        }

        @JetStreamListener(id = "batch", stream = "IN", consumer = "batch", batch = true)
        void batch(List<String> payloads) {
            seen.add(TENANT.get());
        }

        @KeyValueListener(id = "bucket", bucket = "settings", deletes = true)
        void bucket() {
            seen.add(TENANT.get());
        }
    }

    @Test
    void shouldSurroundEveryKindOfListener() throws Exception {
        // given
        nats.client()
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("settings").build());
        KeyValue bucket = nats.client().keyValue("settings");
        bucket.put("colour", "red");
        publish("tea");

        // when
        start(EveryKind.class, call -> {
            Message message = call.getMessages().getFirst();
            String operation = message.hasHeaders() ? message.getHeaders().getFirst("KV-Operation") : "";
            String all = String.join(
                    " ",
                    call.getKind().name(),
                    call.getListenerId(),
                    message.getSubject(),
                    textOf(message) + operation);
            ScopedValue.where(TENANT, all).call(() -> {
                call.proceed();
                return true;
            });
        });
        await().until(() -> seen.all().size() == 3);
        bucket.delete("colour");

        // then
        assertThat(ask("core", "a")).isEqualTo("SUBSCRIPTION core core a");
        assertThat(ask("quote", "b")).startsWith("SERVICE ").endsWith(".quote quote b");
        await().untilAsserted(() -> assertThat(seen.all())
                .containsExactlyInAnyOrder(
                        "STREAM single in.new tea",
                        "BATCH batch in.new tea",
                        "BUCKET bucket $KV.settings.colour red",
                        "BUCKET bucket $KV.settings.colour DEL"));
    }

    record Single(Seen seen) {
        @Subscribe("ask")
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "2", retryDelay = "1ms", deadLetter = "dead.c")
        @Nullable
        String on(String payload) {
            seen.add(payload);
            if (payload.equals("bad")) {
                throw new IllegalStateException("bad");
            }
            return null;
        }
    }

    static class Ordered {
        @Bean
        @Order(2)
        ListenerInterceptor second(Seen seen, NatsListenerContainerFactory factory) {
            return noting("second", seen);
        }

        @Bean
        @Order(1)
        ListenerInterceptor first(Seen seen) {
            return noting("first", seen);
        }

        private static ListenerInterceptor noting(String name, Seen seen) {
            return call -> {
                seen.add(name);
                call.proceed();
                seen.add("/" + name);
            };
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRunInOrderWithinTheObservation(boolean core) throws Exception {
        // given
        ListenerObservation.Processing noting = new ListenerObservation.Processing() {
            @Override
            public ListenerObservation.Scope enter() {
                seen.add("observed");
                return () -> seen.add("/observed");
            }

            @Override
            public void stop(@Nullable Throwable failure) {
                seen.add("stopped");
            }
        };
        start(Single.class, ACME, beans -> {
            beans.register(Ordered.class);
            beans.registerBean(NatsListenerContainerFactory.class, () -> {
                NatsListenerContainerFactory factory = ListenerContext.containerFactory(beans);
                factory.setObservation((_, _, _) -> noting);
                return factory;
            });
        });

        // when
        if (core) {
            ask("ask", "tea");
        } else {
            publish("tea");
        }

        // then
        await().untilAsserted(() -> assertThat(seen.all())
                .containsExactly("observed", "first", "second", "tea", "/second", "/first", "/observed", "stopped"));
    }

    enum Mistake implements ListenerInterceptor {
        THROWS(0) {
            @Override
            public void intercept(ListenerCall call) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("no tenant");
            }
        },
        DOES_NOT_PROCEED(0) {
            @Override
            public void intercept(ListenerCall call) {}
        },
        PROCEEDS_ON_ANOTHER_THREAD(0) {
            @Override
            public void intercept(ListenerCall call) throws InterruptedException {
                Thread.ofVirtual().start(() -> SWALLOWS.interceptQuietly(call)).join();
            }
        },
        SWALLOWS(1) {
            @Override
            public void intercept(ListenerCall call) {
                interceptQuietly(call);
            }
        },
        PROCEEDS_TWICE(1) {
            @Override
            public void intercept(ListenerCall call) throws Exception {
                interceptQuietly(call);
                call.proceed();
            }
        };

        final int callsPerAttempt;

        Mistake(int callsPerAttempt) {
            this.callsPerAttempt = callsPerAttempt;
        }

        void interceptQuietly(ListenerCall call) {
            try {
                call.proceed();
            } catch (Exception _) {
                // the mistake
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFailTheAttempt(Mistake mistake) throws Exception {
        // given
        start(Single.class, mistake);

        // when
        publish("bad");

        // then
        assertThat(List.of(ask("ask", "bad"), ask("ask", "bad"))).containsOnly("500");
        assertThat(deadLettersWhenSettled()).containsExactly("bad");
        assertThat(seen.all()).hasSize(4 * mistake.callsPerAttempt);
    }

    @Test
    void shouldLetItReplaceTheException() {
        // given
        start(Single.class, call -> {
            try {
                call.proceed();
            } catch (IllegalStateException e) {
                throw new ErrorReplyException(403, "Forbidden", e);
            }
        });

        // then
        assertThat(ask("ask", "bad")).isEqualTo("403");
    }

    @Test
    void shouldRetryButNotReplyTwiceIfItThrowsAfterTheMethod() throws Exception {
        // given
        start(Single.class, call -> {
            call.proceed();
            throw new IllegalStateException("too late");
        });
        Subscription replies = nats.client().subscribe("replies.*");

        // when
        nats.client().publish("ask", "replies.first", "tea".getBytes(UTF_8));
        nats.client().publish("ask", "replies.marker", "bad".getBytes(UTF_8));
        publish("tea");

        // then
        assertThat(textOf(replies.nextMessage(LIMIT))).isEmpty();
        assertThat(replies.nextMessage(LIMIT).getSubject()).isEqualTo("replies.marker");
        assertThat(deadLettersWhenSettled()).containsExactly("tea");
    }

    static class Ready {
        @Subscribe("ask")
        @JetStreamListener(stream = "IN", consumer = "c")
        @SendTo("dead.result")
        Mono<String> on() {
            return Mono.just("ready");
        }
    }

    @Test
    void shouldSendAResultThatIsReadyWithinTheInterceptor() throws Exception {
        // given
        ListenerInterceptor interceptor = call -> {
            LOCAL.set(call.getKind().name());
            try {
                call.proceed();
            } finally {
                LOCAL.remove();
            }
        };
        SendInterceptor noting = (_, _) -> seen.add(LOCAL.get());
        start(Ready.class, interceptor, beans -> beans.registerBean(SendInterceptor.class, () -> noting));

        // when
        ask("ask", "");
        publish("tea");

        // then
        await().untilAsserted(() -> assertThat(seen.all()).containsExactly("SUBSCRIPTION", "STREAM"));
    }

    static class Later {
        final CompletableFuture<String> result = new CompletableFuture<>();

        @Subscribe(subjects = "later", errorHandler = "tenantAsReply")
        CompletableFuture<String> later() {
            return result;
        }

        @Bean
        static NatsListenerErrorHandler tenantAsReply() {
            return (_, _) -> "failed for " + TENANT.get();
        }
    }

    @Test
    void shouldBindAgainForALateFailure() {
        // given
        start(Later.class, call -> {
            ACME.intercept(call);
            seen.add("returned");
        });
        CompletableFuture<String> reply =
                CompletableFuture.supplyAsync(() -> ask("later", ""), Thread::startVirtualThread);
        await().until(() -> !seen.all().isEmpty());

        // when
        context.bean(Later.class).result.completeExceptionally(new IllegalStateException());

        // then
        assertThat(reply).succeedsWithin(LIMIT).isEqualTo("failed for acme");
    }

    @Test
    void shouldCancelAPendingResultIfItThrows() {
        // given
        start(Later.class, call -> {
            ACME.intercept(call);
            throw new IllegalStateException();
        });

        // then
        assertThat(ask("later", "")).isEqualTo("failed for acme");
        assertThat(context.bean(Later.class).result).isCancelled();
    }

    record Batches(Seen seen) {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                batch = true,
                batchSize = "3",
                batchWait = "1h",
                maxAttempts = "1",
                deadLetter = "dead.c")
        void on(List<String> payloads) {
            seen.add(payloads);
            if (payloads.contains("bad")) {
                throw new BatchFailureException(Map.of(payloads.indexOf("bad"), new IllegalStateException()));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SWALLOWS", "PROCEEDS_TWICE"})
    void shouldKeepTheEffectOfAFailureInABatch(Mistake mistake) throws Exception {
        // given
        publish("tea", "bad", "milk");

        // when
        start(Batches.class, mistake);

        // then
        assertThat(deadLettersWhenSettled()).containsExactly("bad");
        assertThat(seen.all()).containsExactly("[tea, bad, milk]");
    }

    @Test
    void shouldPassTheRestOfABatchThatItRefusesInPart() throws Exception {
        // given
        publish("tea", "foreign", "milk");

        // when
        start(Batches.class, call -> {
            seen.add(SecurityContextHolder.getContext().getAuthentication() == null ? "nobody" : "left over");
            SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("ann", ""));
            if (call.getMessages().size() == 3) {
                throw new BatchFailureException(Map.of(1, new IllegalStateException())).othersCommitted();
            }
            call.proceed();
        });

        // then
        assertThat(deadLettersWhenSettled()).containsExactly("foreign");
        assertThat(seen.all()).containsExactly("nobody", "nobody", "[tea, milk]");
    }

    static class Reactive {
        private final Seen seen;

        Reactive(Seen seen) {
            this.seen = seen;
        }

        @Subscribe("ask")
        @JetStreamListener(stream = "IN", consumer = "c", maxAttempts = "1", deadLetter = "dead.c")
        @PreAuthorize("authentication.name == 'ann'")
        public Mono<String> on() {
            return Mono.deferContextual(values -> Mono.just(values.get(TENANT) + " " + values.get("local")))
                    .doOnNext(seen::add)
                    .subscribeOn(Schedulers.parallel());
        }
    }

    @Test
    void shouldPassItsValuesToReactorsContext() throws Exception {
        ContextRegistry.getInstance().registerThreadLocalAccessor("local", LOCAL);
        try {
            // given
            ListenerInterceptor interceptor = call -> {
                String user = textOf(call.getMessages().getFirst());
                SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken(user, "", "USER"));
                LOCAL.set("eu");
                try {
                    ACME.intercept(call);
                } finally {
                    LOCAL.remove();
                }
            };
            start(Reactive.class, interceptor, beans -> {
                AopConfigUtils.registerAutoProxyCreatorIfNecessary(beans);
                beans.registerBean(
                        Advisor.class,
                        () -> AuthorizationManagerBeforeReactiveMethodInterceptor.preAuthorize(),
                        bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE));
            });

            // when
            publish("ann", "eve");

            // then
            assertThat(deadLettersWhenSettled()).containsExactly("eve");
            assertThat(seen.all()).containsExactly("acme eu");
            assertThat(ask("ask", "ann")).isEqualTo("acme eu");
            assertThat(ask("ask", "eve")).isEqualTo("500");
        } finally {
            ContextRegistry.getInstance().removeThreadLocalAccessor("local");
        }
    }
}
