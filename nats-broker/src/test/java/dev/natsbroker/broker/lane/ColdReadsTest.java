package dev.natsbroker.broker.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.disk.DegradedDisk;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single server whose streams share its one event loop with the connections, and whose disk reads slowly. */
@Tag("full")
class ColdReadsTest {
    private static final int MESSAGES = 2_000;
    private static final String OWN_THREAD = "nats-js-0";

    private final DegradedDisk.Faults faults = new DegradedDisk.Faults();
    private final ManualClock clock = new ManualClock(Instant.parse("2030-01-01T00:00:00Z"));
    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    private NatsBroker server;
    private RawClient client;
    private int gets;

    @BeforeEach
    void fillAStream(@TempDir Path folder) {
        start(BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .engine(engine -> engine.eventLoops(1))
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(folder))
                .build());
        ask("$JS.API.STREAM.CREATE.s", "{'name':'s'}");
        ask("$JS.API.CONSUMER.CREATE.s.c", "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'none'}}");
        client.send(("PUB s 1000\r\n" + "x".repeat(1000) + "\r\n").repeat(MESSAGES - 1));
        ask("s", "last");
    }

    @AfterEach
    void stop() {
        diskAnswers.complete(null);
        client.close();
        server.close();
    }

    private void start(BrokerOptions options) {
        server = NatsBroker.builder()
                .options(options)
                .clock(clock)
                .disk(new DegradedDisk(Disk.system(), faults))
                .start();
        client = RawClient.connect(server.port()).answeringPings().send("SUB reply 1\r\n");
    }

    private void restart() {
        client.close();
        server.close();
        start(server.options());
        ask("$JS.API.CONSUMER.INFO.s.c", "");
    }

    private void send(String subject, String body) {
        client.send("PUB %s reply %d\r\n%s\r\n".formatted(subject, body.length(), body.replace('\'', '"')));
    }

    private void ask(String subject, String body) {
        send(subject, body);
        assertThat(client.readLine()).startsWith("MSG ");
        assertThat(client.readLine()).doesNotContain("error");
    }

    private void pullAll() {
        send("$JS.API.CONSUMER.MSG.NEXT.s.c", "{'batch':" + MESSAGES + "}");
    }

    private void expectEachMessageOnce() {
        for (int sequence = 1; sequence <= MESSAGES; sequence++) {
            assertThat(client.readLine()).contains(".s.c.1." + sequence + "." + sequence + ".");
            client.readLine();
        }
    }

    /** Completes with the name of the next thread that reads. */
    private CompletableFuture<String> onRead(Runnable delay) {
        CompletableFuture<String> reader = new CompletableFuture<>();
        faults.beforeRead = () -> {
            reader.complete(Thread.currentThread().getName());
            delay.run();
        };
        return reader.orTimeout(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Gets a message that no buffer has. */
    private String readerOfAGet(Duration readTime) {
        CompletableFuture<String> reader = onRead(() -> {
            long start = System.nanoTime();
            Await.until("the end of a read", () -> System.nanoTime() - start >= readTime.toNanos());
        });
        ask("$JS.API.STREAM.MSG.GET.s", "{'seq':" + (MESSAGES / 2 - ++gets) + "}");
        return reader.join();
    }

    @Test
    void shouldServeCoreMessagesWhileTheFirstReadOfABacklogHangs() {
        restart();
        CompletableFuture<String> reader = onRead(diskAnswers::join);

        pullAll();

        assertThat(reader.join()).isEqualTo(OWN_THREAD);
        client.send("PUB reply 2\r\nhi\r\n").expect("MSG reply 1 2\r\nhi\r\n");
        diskAnswers.complete(null);
        expectEachMessageOnce();
    }

    @Test
    void shouldLeaveTheEventLoopWhileReadsAreSlowAndThenReturn() {
        restart();

        readerOfAGet(Duration.ofMillis(100));

        assertThat(readerOfAGet(Duration.ZERO)).isEqualTo(OWN_THREAD);
        Await.until("the return", () -> {
            clock.advance(Duration.ofSeconds(5));
            return !readerOfAGet(Duration.ZERO).equals(OWN_THREAD);
        });
    }
}
