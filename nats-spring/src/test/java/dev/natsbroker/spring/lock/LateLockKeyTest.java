package dev.natsbroker.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A request to create a key that is held back on the way, until the next one comes. */
class LateLockKeyTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private Object @Nullable [] heldBack;
    private boolean isHoldingBack;

    @Test
    void shouldGetTheLockAlthoughTheEarlierRequestComesFirst() {
        KeyValueTemplate keyValue = new KeyValueTemplate(nats.connectionFactory(), new PayloadConverters());
        try (NatsLockRegistry registry = new NatsLockRegistry(delaying(keyValue), Duration.ofMinutes(30))) {
            registry.obtain("first").lock(); // makes the bucket
            isHoldingBack = true;
            NatsLock lock = registry.obtain("late");
            assertThatThrownBy(lock::lock).isInstanceOf(NatsTimeoutException.class);

            assertThat(lock.tryLock()).isTrue();

            lock.unlock();
        }
    }

    @Test
    void shouldGetTheLockAfterSeveralRequestsWithoutAnAnswer() {
        KeyValueTemplate keyValue = new KeyValueTemplate(nats.connectionFactory(), new PayloadConverters());
        try (NatsLockRegistry registry = new NatsLockRegistry(delaying(keyValue), Duration.ofMinutes(30))) {
            registry.obtain("second").lock(); // makes the bucket
            NatsLock lock = registry.obtain("twice");
            for (int i = 0; i < 2; i++) {
                isHoldingBack = true;
                assertThatThrownBy(lock::lock).isInstanceOf(NatsTimeoutException.class);
            }

            assertThat(lock.tryLock()).isTrue();
        }
    }

    @Test
    void shouldGetTheLockAlthoughTheRegistryHasForgottenTheOneThatAsked() {
        KeyValueTemplate keyValue = new KeyValueTemplate(nats.connectionFactory(), new PayloadConverters());
        try (NatsLockRegistry registry = new NatsLockRegistry(delaying(keyValue), Duration.ofMinutes(30))) {
            registry.obtain("third").lock(); // makes the bucket
            isHoldingBack = true;
            NatsLock collected = new NatsLock(registry, "forgotten"); // unknown to the registry, as after a collection
            assertThatThrownBy(collected::lock).isInstanceOf(NatsTimeoutException.class);

            assertThat(registry.obtain("forgotten").tryLock()).isTrue();
        }
    }

    private KeyValueOperations delaying(KeyValueOperations target) {
        return proxy(KeyValueOperations.class, (method, arguments) -> {
            Object result = invoke(target, method, arguments);
            return result instanceof KeyValueBucket<?> bucket ? delaying(bucket) : result;
        });
    }

    private KeyValueBucket<?> delaying(KeyValueBucket<?> target) {
        return proxy(KeyValueBucket.class, (method, arguments) -> {
            if (!method.getName().equals("create")) {
                return invoke(target, method, arguments);
            }
            if (isHoldingBack) {
                isHoldingBack = false;
                heldBack = heldBack == null ? arguments : heldBack; // only the first one can succeed
                throw new NatsTimeoutException("No answer", null);
            }
            if (heldBack != null) {
                invoke(target, method, heldBack);
                heldBack = null;
            }
            return invoke(target, method, arguments);
        });
    }

    private interface Call {
        @Nullable
        Object on(Method method, Object @Nullable [] arguments) throws Throwable;
    }

    private static <T> T proxy(Class<T> type, Call call) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> call.on(method, arguments)));
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
