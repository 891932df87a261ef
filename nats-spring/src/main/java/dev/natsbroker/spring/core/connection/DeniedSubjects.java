package dev.natsbroker.spring.core.connection;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.support.Denials;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that the server has denied to the user of a connection. It reports each only to the connection's error listener, so the sender of an
 * acknowledgement notices nothing, and that of a request only a timeout. Thread-safe.
 */
public final class DeniedSubjects {

    /** The numbers of a delivery, and the secret of an owned inbox. */
    private static final Pattern VARIABLE_END =
            Pattern.compile("^(\\$JS\\.ACK\\..+)(?:\\.\\d+){5}(?:\\.[^.]+)?$|^(.+)\\.\\$PROOF.*$");

    private static final int KEPT_MAX = 100;

    /** @param age the time since the server has last denied it */
    public record Denial(boolean isSubscription, String subject, Duration age) {}

    /** A reconnect subscribes again, and may bring other permissions. */
    private record Occurrence(Connection connection, long reconnects, long nanos) {}

    private final Supplier<NatsClock> clock;
    private final Object lock = new Object();
    private final Map<String, Occurrence> publishes = new LinkedHashMap<>();
    private final Map<String, Occurrence> subscriptions = new LinkedHashMap<>();

    public DeniedSubjects(Supplier<NatsClock> clock) {
        this.clock = clock;
    }

    public void onError(Connection connection, String error) {
        synchronized (lock) {
            note(publishes, Denials.publishSubjectIn(error), connection);
            note(subscriptions, Denials.subscriptionSubjectIn(error), connection);
        }
    }

    private void note(Map<String, Occurrence> denied, @Nullable String reported, Connection connection) {
        if (reported != null) {
            String subject = VARIABLE_END.matcher(reported).replaceFirst("$1$2.>");
            denied.remove(subject);
            denied.put(
                    subject,
                    new Occurrence(
                            connection,
                            connection.getStatistics().getReconnects(),
                            clock.get().nanoTime()));
            if (denied.size() > KEPT_MAX) {
                denied.remove(denied.keySet().iterator().next());
            }
        }
    }

    /** The latest denials since the connection was last established. */
    public List<Denial> all() {
        synchronized (lock) {
            return Stream.concat(current(subscriptions, true), current(publishes, false))
                    .toList();
        }
    }

    private Stream<Denial> current(Map<String, Occurrence> denied, boolean isSubscription) {
        denied.values()
                .removeIf(last -> last.connection.getStatus() == Connection.Status.CLOSED
                        || last.connection.getStatistics().getReconnects() != last.reconnects);
        long now = clock.get().nanoTime();
        return denied.entrySet().stream()
                .map(each -> new Denial(isSubscription, each.getKey(), Duration.ofNanos(now - each.getValue().nanos)));
    }
}
