package dev.natsbroker.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.NatsBroker;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Clients that give a busy build machine more time than jnats' two seconds. */
public final class SlowMachine {
    /** The one limit of all waits. It catches a hang and says nothing about speed. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    /** A timeout that is meant to run out. A test must pass even if it runs out where the server would have answered. */
    static final Duration BRIEF = Duration.ofMillis(250);

    /** For calls in {@link #retry}: a request that an election has lost must not use up the limit. */
    static final JetStreamOptions ONE_ATTEMPT =
            JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(2)).build();

    private static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(LIMIT).build();

    private SlowMachine() {}

    /** Waits for a condition up to {@link #LIMIT}. */
    static ConditionFactory await() {
        return Awaitility.await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }

    static Options.Builder options(NatsBroker broker) {
        return Options.builder().server(broker.clientUri().toString()).connectionTimeout(LIMIT);
    }

    static Connection connect(NatsBroker broker) throws Exception {
        return Nats.connect(options(broker).build());
    }

    /** The result of the first call that JetStream answers: on a busy machine a cluster may hold an election at any moment. */
    static <T> T retry(Callable<T> call) throws Exception {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                return call.call();
            } catch (IOException | JetStreamApiException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
        }
    }

    /** Adds a stream to a cluster; its subject is its name in lower case. */
    static void addStream(Connection nats, String name, int replicas) throws Exception {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name(name)
                .subjects(name.toLowerCase(Locale.ROOT))
                .replicas(replicas)
                .build();
        retry(() -> nats.jetStreamManagement(ONE_ATTEMPT).addStream(stream));
    }

    /** Stores a text once in a stream of a cluster. */
    static PublishAck store(Connection nats, String subject, String text) throws Exception {
        PublishOptions once = PublishOptions.builder().messageId(text).build();
        return retry(() -> nats.jetStream(ONE_ATTEMPT).publish(subject, text.getBytes(UTF_8), once));
    }

    static JetStream jetStream(Connection nats) throws IOException {
        return nats.jetStream(PATIENT);
    }

    static JetStreamManagement management(Connection nats) throws IOException {
        return nats.jetStreamManagement(PATIENT);
    }
}
