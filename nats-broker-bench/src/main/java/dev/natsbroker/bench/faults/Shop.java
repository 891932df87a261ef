package dev.natsbroker.bench.faults;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.lock.NatsLock;
import dev.natsbroker.spring.lock.NatsLockRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

/** An application that uses the starter, generates its own load, and records each violated guarantee. Thread-safe. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
class Shop {
    /** The application detects a hung server by pings. */
    static final List<String> PROPERTIES = List.of(
            "spring.main.banner-mode=off",
            "logging.level.root=off",
            "nats.startup=wait",
            "nats.startup-timeout=1m",
            "nats.ping-interval=1s",
            "nats.reconnect.delay=200ms",
            "nats.lock.lease=6s",
            "nats.jetstream.listener.ack-wait=5s",
            "nats.jetstream.streams.ORDERS.subjects=orders.*",
            "nats.jetstream.streams.ORDERS.replicas=3",
            "nats.jetstream.key-value-buckets.stock.replicas=3",
            "nats.jetstream.key-value-buckets.locks.replicas=3",
            "nats.jetstream.key-value-buckets.locks.limit-marker=1m");

    private static final long PAUSE_MILLIS = 10;

    private final Activity requests = new Activity("requests");
    private final Activity orders = new Activity("orders");
    private final Activity bills = new Activity("deliveries");
    private final Activity changes = new Activity("watched");
    private final Activity lockings = new Activity("locks");
    private final Set<Long> billed = ConcurrentHashMap.newKeySet();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong watched = new AtomicLong();
    private final AtomicLong token = new AtomicLong();
    private final Queue<String> broken = new ConcurrentLinkedQueue<>();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private volatile boolean isStopped;

    @Subscribe("price.{article}")
    String price(String article) {
        return article + " costs 5";
    }

    @JetStreamListener(stream = "ORDERS", consumer = "billing")
    void bill(String order) {
        billed.add(Long.valueOf(order));
        bills.done();
    }

    List<Activity> activities() {
        return List.of(requests, orders, bills, changes, lockings);
    }

    /** Starts the load. The registries simulate application instances that compete for a lock. */
    void open(
            NatsOperations nats,
            JetStreamOperations jetStream,
            KeyValueOperations keyValue,
            List<NatsLockRegistry> registries) {
        KeyValueBucket<String> stock = keyValue.bucket("stock", String.class);
        stock.watch(this::changed); // stops with the application
        repeat(() -> ask(nats));
        repeat(() -> order(jetStream));
        repeat(() -> written.set(stock.put("tea", "5")));
        registries.forEach(registry -> repeat(() -> lock(registry.obtain("inventory"))));
    }

    private void repeat(Runnable step) {
        Runnable steps = () -> {
            while (!isStopped) {
                try {
                    step.run();
                } catch (NatsException unanswered) {
                    // expected while a server goes down; the activity records for how long
                }
                Patience.pause(PAUSE_MILLIS);
            }
        };
        threads.add(CompletableFuture.runAsync(steps, task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            thread.start();
        }));
    }

    private void ask(NatsOperations nats) {
        String article = "a" + requests.count();
        String answer = nats.request("price." + article, article, String.class);
        require(answer.equals(price(article)), "the answer for " + article + " was: " + answer);
        requests.done();
    }

    /** An order keeps its id until it is acknowledged, so its number is its sequence unless one was lost or stored twice. */
    private void order(JetStreamOperations jetStream) {
        long number = orders.count() + 1;
        String id = Long.toString(number);
        long sequence =
                jetStream.to("orders.new").messageId(id).payload(id).publish().getSeqno();
        require(sequence == number, "order " + number + " has the sequence " + sequence);
        orders.done();
    }

    private void changed(BucketEntry<String> entry) {
        long before = watched.getAndSet(entry.revision());
        require(entry.revision() > before, "the watch got revision " + entry.revision() + " after " + before);
        changes.done();
    }

    private void lock(NatsLock lock) {
        try (NatsLock.Held held = lock.acquire(Duration.ofSeconds(1))) {
            if (held != null) {
                long before = token.getAndSet(held.fencingToken());
                Patience.pause(1);
                boolean isAlone = held.fencingToken() > before && token.get() == held.fencingToken();
                require(isAlone || !held.isHeld(), "the lock with token " + held.fencingToken() + " had two holders");
                lockings.done();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The round was interrupted", e);
        }
    }

    private void require(boolean isKept, String otherwise) {
        if (!isKept) {
            broken.add(otherwise);
        }
    }

    /** Stops the load, waits for operations in flight, and returns the violations. */
    List<String> finish() {
        isStopped = true;
        threads.forEach(CompletableFuture::join);
        Patience.await("the last change in the watch", () -> watched.get() >= written.get());
        Patience.await(
                "the delivery of all orders",
                () -> billed.stream().filter(order -> order <= orders.count()).count() == orders.count());
        return List.copyOf(broken);
    }
}
