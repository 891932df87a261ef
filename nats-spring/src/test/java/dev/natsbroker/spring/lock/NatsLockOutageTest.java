package dev.natsbroker.spring.lock;

import static dev.natsbroker.spring.Wait.BRIEF;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.KeyValueOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.util.backoff.FixedBackOff;

@Tag("full")
class NatsLockOutageTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @Test
    void shouldLoseTheLockWhenTheServerStaysAway() throws Exception {
        // given
        List<String> lost = new CopyOnWriteArrayList<>();
        AtomicLong nanos = new AtomicLong();
        KeyValueOptions impatient =
                KeyValueOptions.builder().jsRequestTimeout(BRIEF).build();
        KeyValueTemplate keyValue =
                new KeyValueTemplate(nats.connectionFactory(), new PayloadConverters(), new FixedBackOff(), impatient);
        try (NatsLockRegistry registry = new NatsLockRegistry(
                keyValue, "locks", Duration.ofMinutes(30), (lock, token) -> lost.add(lock), nanos::get)) {
            NatsLock first = registry.obtain("first");
            NatsLock second = registry.obtain("second");
            take(first);
            take(second);

            // when
            nats.stop();

            // then: what is held stays held as long as the lease is certain, and can be given back
            registry.renewHeld();
            assertThat(first.isHeld()).isTrue();
            assertThatThrownBy(registry.obtain("third")::lock).isInstanceOf(NatsConnectionException.class);
            first.unlock();
            nanos.addAndGet(Duration.ofMinutes(30).toNanos());
            assertThat(second.isHeld()).isFalse();
            registry.renewHeld();
            await().until(() -> lost.contains("second"));
            assertThatThrownBy(second::unlock).isInstanceOf(LockLostException.class);
            nats.restart();
            take(registry.obtain("third"));
        }
    }

    /** The timeout that keeps the outage short may be too little for a busy server. But its first answer has to be yes. */
    private static void take(NatsLock lock) {
        boolean isTaken = await().pollInSameThread()
                .ignoreException(NatsTimeoutException.class)
                .until(lock::tryLock, answer -> true);
        assertThat(isTaken).as("%s is free", lock).isTrue();
    }
}
