package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.kv.BucketWatch;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.lock.NatsLock;
import dev.natsbroker.spring.lock.NatsLockRegistry;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsFault;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.Connection;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** An application goes on while the servers of its cluster restart one after the other, as in an upgrade. */
@EmbeddedOnly
@SpringBootTest(
        properties = {
            "spring.main.banner-mode=off",
            "nats.reconnect.delay=20ms",
            "nats.reconnect.jitter=0ms",
            "nats.jetstream.streams.ORDERS.subjects=orders.*",
            "nats.jetstream.streams.ORDERS.replicas=3",
            "nats.jetstream.key-value-buckets.stock.replicas=3",
            "nats.jetstream.key-value-buckets.locks.replicas=3",
            "nats.jetstream.key-value-buckets.locks.limit-marker=1m",
            "nats.lock.lease=10m",
            "nats.jetstream.listener.ack-wait=5s"
        })
@EmbeddedNats(servers = 3)
@Tag("full")
class RollingRestartTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Shop.class)
    static class Application {}

    static class Shop {
        private final Queue<String> billed = new ConcurrentLinkedQueue<>();

        @Subscribe("price.{article}")
        String price(String article) {
            return article + " costs 5";
        }

        @JetStreamListener(stream = "ORDERS", consumer = "billing")
        void bill(String order) {
            billed.add(order);
        }
    }

    @Test
    void shouldGoOn(
            @Autowired Connection connection,
            @Autowired NatsOperations nats,
            @Autowired JetStreamOperations jetStream,
            @Autowired Shop shop,
            NatsFaults faults,
            NatsAssertions assertions) {
        await().until(() -> connection.getServers().size() == 3);

        for (int server = 1; server <= 3; server++) {
            String stopped = faults.server(server).serverId();
            try (NatsFault away = faults.stopServer(server)) {
                // What a client sends before it has seen the end of its socket is lost.
                await().until(() -> !connection.getServerInfo().getServerId().equals(stopped)
                        && connection.getStatus() == Connection.Status.CONNECTED);
                assertThat(nats.request("price.tea", "tea", String.class))
                        .as("while %s", away)
                        .isEqualTo("tea costs 5");
            }
            String order = "order-" + server;
            await().ignoreExceptionsInstanceOf(NatsException.class)
                    .until(
                            () -> jetStream
                                    .to("orders.new")
                                    .messageId(order)
                                    .payload(order)
                                    .publish(),
                            Objects::nonNull);
            // A delivery that is lost with the next server would come again after later orders.
            assertions.awaitIdle(LIMIT);
        }

        // An acknowledgement that is lost in an election brings its order again.
        await().untilAsserted(() ->
                assertThat(shop.billed.stream().distinct()).containsExactly("order-1", "order-2", "order-3"));
    }

    /** The lease is longer than the test, so that only its watch can tell the one who waits that the lock is free. */
    @Test
    void shouldKeepWatchesAndLocksWhenItsServerDies(
            @Autowired Connection connection,
            @Autowired KeyValueOperations keyValue,
            @Autowired NatsLockRegistry locks,
            NatsFaults faults)
            throws Exception {
        KeyValueBucket<String> stock = keyValue.bucket("stock", String.class);
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        KeyValueBucket<String> ofLocks = keyValue.bucket("locks", String.class);
        awaitWritten(stock, "tea"); // a server may just have come back
        awaitWritten(ofLocks, "before");
        NatsLock lock = locks.obtain("inventory");
        try (NatsLockRegistry rival = new NatsLockRegistry(keyValue, locks.getLease());
                BucketWatch watch = stock.watch(entry -> seen.add(entry.key()))) {
            await().until(() -> seen.contains("tea"));
            lock.lock();
            long token = lock.fencingToken();
            Future<Long> nextToken = waitFor(rival.obtain("inventory"));

            try (NatsFault dead = killServerOf(connection, faults)) {
                awaitWritten(stock, "coffee");
                await().untilAsserted(() ->
                        assertThat(seen).as("seen by %s while %s", watch, dead).containsExactly("tea", "coffee"));
                assertThat(lock.isHeld()).isTrue();
                assertThat(nextToken).isNotDone();

                awaitWritten(ofLocks, "after"); // it has a leader again, too
                lock.unlock();

                assertThat(nextToken.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isGreaterThan(token);
            }
        }
    }

    /** Returns once another thread waits for news of the lock, with no request under way that the fault could hit. */
    private static Future<Long> waitFor(NatsLock lock) {
        FutureTask<Long> token = new FutureTask<>(() -> {
            try (NatsLock.Held held = lock.acquire()) {
                return held.fencingToken();
            }
        });
        Thread waiter = new Thread(token, "rival");
        waiter.setDaemon(true);
        waiter.start();
        await().until(() -> Stream.of(waiter.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Semaphore.class.getName())
                        && frame.getMethodName().equals("tryAcquire")));
        return token;
    }

    private static NatsFault killServerOf(Connection connection, NatsFaults faults) {
        String id = connection.getServerInfo().getServerId();
        return faults.killServer(IntStream.rangeClosed(1, 3)
                .filter(server -> faults.server(server).serverId().equals(id))
                .findFirst()
                .orElseThrow());
    }

    /** A write that fails may have been stored, so it is repeated on the condition that it was not. */
    private static void awaitWritten(KeyValueBucket<String> bucket, String key) {
        await().ignoreExceptionsInstanceOf(NatsException.class)
                .until(() -> bucket.get(key) != null || bucket.create(key, "1") > 0);
    }
}
