package dev.natsbroker.spring.core;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import io.nats.client.Connection;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.SocketDataPort;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The client library's reader, and the data port that it reads from. */
public class ReaderTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static final Runnable NOTHING = () -> {};
    private static final AtomicReference<Runnable> AFTER_NEXT_READ = new AtomicReference<>(NOTHING);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private DefaultNatsConnectionFactory factory;

    /** An application's own data port. */
    public static class FaultyPort extends SocketDataPort {
        /** For the client library. */
        public FaultyPort() {}

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = super.read(into, offset, length);
            AFTER_NEXT_READ.getAndSet(NOTHING).run();
            return count;
        }
    }

    private Connection connect(UnaryOperator<Options.Builder> customizer) {
        Options options = customizer.apply(new Options.Builder(nats.options())).build();
        factory = new DefaultNatsConnectionFactory("test", () -> options, BrokerFixture.SETTINGS);
        return factory.getConnection();
    }

    @AfterEach
    void stop() {
        factory.destroy();
    }

    @Test
    void shouldReplaceAReaderThatHasFailed() throws Exception {
        Error fault = new Error("unforeseen"); // jnats reconnects by itself after an exception

        assertReplacedAfter(() -> {
            throw fault;
        });

        assertThat(log.tracesBelow("reader of the client library has failed")).containsExactly(fault);
    }

    @Test
    @Tag("full")
    void shouldReplaceAReaderThatHasEndedSilently() throws Exception {
        assertReplacedAfter(() -> Thread.currentThread().interrupt());
    }

    private void assertReplacedAfter(Runnable fault) throws Exception {
        // given
        Connection connection = connect(options -> options.dataPortType(FaultyPort.class.getName()));
        Subscription subscription = connection.subscribe("reader");
        connection.flush(LIMIT);

        // when
        AFTER_NEXT_READ.set(fault);
        connection.publish("reader", new byte[0]);

        // then
        await().until(() -> connection.getStatistics().getReconnects() > 0);
        connection.publish("reader", new byte[1]);
        await().until(() -> subscription.nextMessage(LIMIT).getData().length == 1);
        assertThat(log.lines()).anyMatch(line -> line.contains("has no reader"));
    }

    @Test
    void shouldReadOnTheApplicationsExecutorAndLeaveItRunning() {
        ExecutorService own = Executors.newSingleThreadExecutor(task -> new Thread(task, "own reader"));
        AtomicReference<String> thread = new AtomicReference<>("");
        AFTER_NEXT_READ.set(() ->
                AFTER_NEXT_READ.set(() -> thread.set(Thread.currentThread().getName()))); // the first read is for INFO

        connect(options -> options.dataPortType(FaultyPort.class.getName()).readerExecutor(own));
        factory.stop();

        assertThat(thread).hasValue("own reader");
        assertThat(own.isShutdown()).isFalse();
        own.shutdown();
    }

    @Test
    void shouldKeepTheWriteTimeout() {
        Connection connection = connect(options -> options.socketWriteTimeout(Duration.ofMinutes(2)));

        assertThat(connection.getOptions().buildDataPort()).isInstanceOf(FilteringDataPort.WithWriteTimeout.class);
    }

    @Test
    void shouldFilterWithoutAWriteTimeoutToo() {
        Connection connection = connect(options -> options.socketWriteTimeout(null));

        assertThat(connection.getOptions().buildDataPort()).isInstanceOf(FilteringDataPort.class);
    }
}
