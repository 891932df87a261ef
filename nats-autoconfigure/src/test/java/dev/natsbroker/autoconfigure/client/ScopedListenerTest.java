package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.KeyValueListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.kv.KeyValueOperations;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.util.Assert;

@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ScopedListenerTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final Refresh scope = new Refresh();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = NATS.contextRunner()
            .withPropertyValues(
                    "nats.jetstream.streams.ALL.subjects=core,stream,batch,other",
                    "nats.jetstream.key-value-buckets.bucket.history=1")
            .withBean(Calls.class, () -> calls::add)
            .withBean(AtomicInteger.class, () -> new AtomicInteger())
            .withInitializer(context -> context.getBeanFactory().registerScope("refresh", scope));

    interface Calls {
        void add(String call);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "stream", "batch", "bucket"})
    void shouldCallTheCurrentBean(String kind) {
        application.withUserConfiguration(Listeners.class).run(context -> {
            assertThat(context.getBean(NatsListenerEndpointRegistry.class).getContainers())
                    .hasSize(4);
            assertThat(call(context, kind)).isEqualTo("1");

            scope.beans.clear();

            assertThat(call(context, kind)).isEqualTo("2");
            assertThat(context.getBean(NatsListenerEndpointRegistry.class).getContainers())
                    .hasSize(4);
        });
    }

    @Test
    void shouldRepeatAMessageThatANewBeanRollsBack() {
        application.withUserConfiguration(Transactions.class, RollingBack.class).run(context -> {
            assertThat(scope.beans).hasSize(1);
            scope.beans.clear();

            send(context, "other", "a");

            await().untilAsserted(() -> assertThat(calls).containsExactly("a", "a"));
        });
    }

    @Test
    void shouldWarnOfAMethodThatTheProxyCannotPassOn(CapturedOutput log) {
        application.withUserConfiguration(WithFinalMethod.class).run(context -> {
            assertThat(log).contains("keep calling its first instance");
            assertThat(call(context, "core")).isEmpty();
        });
    }

    @Test
    void shouldWarnOfAScopeThatIsNotActive(CapturedOutput log) {
        scope.isActive = false;

        application
                .withUserConfiguration(Listeners.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log).contains("its scope is not active");
    }

    @Test
    void shouldStartWithoutTheScope(CapturedOutput log) {
        NATS.contextRunner()
                .withUserConfiguration(Listeners.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log).contains("its scope is not active");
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

    static class Refresh extends SimpleThreadScope {
        final Map<String, Object> beans = new ConcurrentHashMap<>();
        boolean isActive = true;

        @Override
        public Object get(String name, ObjectFactory<?> factory) {
            Assert.state(isActive, "No request");
            return beans.computeIfAbsent(name, missing -> factory.getObject());
        }
    }

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Listeners {
        private final Calls calls;
        private final int number;

        Listeners(Calls calls, AtomicInteger instances) {
            this.calls = calls;
            this.number = instances.incrementAndGet();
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
            calls.add(text + number);
        }
    }

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class WithFinalMethod {
        private final Calls calls;

        WithFinalMethod(Calls calls) {
            this.calls = calls;
        }

        @Subscribe("core")
        final void on(String text) {
            calls.add(text);
        }
    }

    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class RollingBack {
        private final Calls calls;
        private final AtomicBoolean isFirst = new AtomicBoolean(true);

        RollingBack(Calls calls) {
            this.calls = calls;
        }

        @Transactional
        @JetStreamListener(stream = "ALL", subjects = "other", consumer = "other", retryDelay = "1ms")
        void on(String text) {
            calls.add(text);
            if (isFirst.getAndSet(false)) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    @EnableTransactionManagement
    static class Transactions {
        @Bean
        PlatformTransactionManager transactionManager() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }
}
