package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.support.Denials;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The consumer of one listing, download or watch. A server would keep it for five seconds after its last use, so a few hundred calls a second
 * would reach the stream's limit of consumers. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class TemporaryConsumer {
    private static final Pattern REMOVAL = Pattern.compile("CONSUMER\\.DELETE\\.[^.]+\\.");

    private final BucketTarget target;
    private final String name;
    private final ConsumerInfo info;
    private final ByteTurns.Turn turn;
    private final ConsumerPlaces.@Nullable Place place;
    private final AtomicBoolean isRemoved = new AtomicBoolean();

    private TemporaryConsumer(
            BucketTarget target, ConsumerInfo info, ByteTurns.Turn turn, ConsumerPlaces.@Nullable Place place) {
        this.target = target;
        this.name = info.getName();
        this.info = info;
        this.turn = turn;
        this.place = place;
    }

    /**
     * Creates a consumer in a turn, which the caller has to end. At the server's limit, blocks while other calls are about to remove theirs.
     *
     * @param isBrief whether it ends by itself, so that others may wait for it
     */
    public static TemporaryConsumer create(
            BucketTarget target, ConsumerConfiguration consumer, boolean isBrief, ByteTurns turns, LongSupplier bytes)
            throws IOException, JetStreamApiException, InterruptedException {
        Connection connection = target.connection();
        while (true) {
            ByteTurns.Turn turn =
                    turns.await(target.party(), bytes, connection.getOptions().getConnectionTimeout());
            ConsumerPlaces.Place place = takePlace(target);
            try {
                ConsumerInfo info =
                        connection.jetStreamManagement(target.options()).createConsumer(target.stream(), consumer);
                if (!isBrief) {
                    place.end(false);
                }
                return new TemporaryConsumer(target, info, turn, isBrief ? place : null);
            } catch (JetStreamApiException e) {
                turn.end(true);
                if (e.getApiErrorCode() != ErrorCodes.MAXIMUM_CONSUMERS) {
                    place.end(false);
                    throw e;
                }
                if (!place.awaitAnother()) {
                    throw e;
                }
            } catch (IOException | RuntimeException e) {
                turn.end(false);
                remove(target, String.valueOf(consumer.getName()), place); // it may have been created
                throw e;
            }
        }
    }

    private static ConsumerPlaces.Place takePlace(BucketTarget target) {
        return BucketBudget.of(target.connection()).consumers().take(target.party());
    }

    ConsumerInfo info() {
        return info;
    }

    /** The turn in which it was created. */
    public ByteTurns.Turn turn() {
        return turn;
    }

    /** Does not wait, and never fails: the server removes an idle consumer anyway. Further calls do nothing. */
    public void remove() {
        if (isRemoved.compareAndSet(false, true)) {
            remove(target, name, place == null ? takePlace(target) : place);
        }
    }

    private static void remove(BucketTarget target, String name, ConsumerPlaces.Place place) {
        requestRemoval(target, name).whenComplete((response, failure) -> place.end(true));
    }

    /** A user who may only watch lacks the permission, and each attempt would log an error. */
    private static CompletableFuture<?> requestRemoval(BucketTarget target, String name) {
        Connection connection = target.connection();
        String request = "CONSUMER.DELETE." + target.stream() + ".";
        if (connection.getStatus() != Connection.Status.CONNECTED || isDenied(connection, request)) {
            return CompletableFuture.completedFuture(false);
        }
        String api = JetStreamApi.options(target.options(), JetStreamOptions.defaultOptions())
                .getPrefix();
        Duration timeout = connection.getOptions().getConnectionTimeout();
        // The client library refuses to queue a message for an interrupted thread.
        boolean wasInterrupted = Thread.interrupted();
        try {
            return connection
                    .requestWithTimeout(api + request + name, null, timeout)
                    .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The connection knows only its last error, which the denial for another bucket replaces. */
    private static boolean isDenied(Connection connection, String request) {
        Set<String> denied = BucketBudget.of(connection).deniedRemovals();
        Matcher last = REMOVAL.matcher(String.valueOf(Denials.publishSubjectIn(connection.getLastError())));
        if (last.find()) {
            denied.add(last.group());
        }
        return denied.contains(request);
    }
}
