package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import io.nats.client.StatisticsCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Hands asynchronous publishes to the client library, in order: alone, or in a {@link PublishPack}, since the library's cost for a message
 * hardly depends on its size. Guarded by the lock of its {@link OrderedPublisher}.
 */
final class PackingSender {
    /** This agent traces the messages that the client library sees, so it must see each. */
    private static final boolean HAS_AGENT =
            ClassUtils.isPresent("io.opentelemetry.javaagent.OpenTelemetryAgent", PackingSender.class.getClassLoader());

    /** A message whose pack the client library has rejected; {@code failureFor} describes that for its subject. */
    record Unsent(long number, Function<String, RuntimeException> failureFor) {}

    private final Connection connection;
    private final String replyPrefix;
    private final ReplyTags tags;
    private final @Nullable PublishPack pack;
    private List<Unsent> unsent = new ArrayList<>();

    /** The reply subject of a message is {@code replyPrefix}, its number and its tag. */
    PackingSender(Connection connection, String replyPrefix, ReplyTags tags, boolean mayPack) {
        this.connection = connection;
        this.replyPrefix = replyPrefix;
        this.tags = tags;
        boolean packs = mayPack && !HAS_AGENT && FilteringDataPort.isUsedBy(connection.getOptions());
        this.pack = packs ? new PublishPack(replyPrefix) : null;
    }

    boolean canPack() {
        return pack != null;
    }

    /** How many messages wait for {@link #flush}. */
    int held() {
        return pack == null ? 0 : pack.count();
    }

    /** Sends the message now, after those that are held. Throws if it was not sent. */
    void send(long number, StreamMessage message) {
        flushBefore(message);
        String reply = replyPrefix + number + ReplyTags.SEPARATOR + tags.of(number);
        Requests.publish(connection, message.subject(), reply, message.headers(), message.body());
    }

    /** As {@link #send}, but may hold the message until its pack is full or {@link #flush} is called. */
    void sendSoon(long number, StreamMessage message) {
        int limit = (int) Math.min(PublishPack.CAPACITY, connection.getMaxPayload());
        if (pack == null || pack.lengthOf(message) > limit / 2 || !needsNoCheck(pack, message)) {
            send(number, message);
            return;
        }
        if (!pack.hasRoomFor(message, limit)) {
            flushBefore(message);
        }
        pack.add(number, tags.of(number), message);
    }

    /** Whether the client library would certainly accept the message. */
    private boolean needsNoCheck(PublishPack into, StreamMessage message) {
        return PublishPack.isPlain(message.subject())
                && into.lineLengthOf(message) <= connection.getOptions().getMaxControlLine()
                && (message.headers() == null || connection.getServerInfo().isHeadersSupported());
    }

    /** Sends the messages that are held; if that fails, {@link #takeUnsent} has them. */
    void flush() {
        if (pack == null || pack.count() == 0) {
            return;
        }
        // The client library discards the message of an interrupted thread, and these are not only that thread's.
        boolean wasInterrupted = Thread.interrupted();
        try {
            connection.publish(PublishPack.SUBJECT, pack.payload());
            countSent(pack.count() - 1);
        } catch (RuntimeException e) {
            for (long number : pack.numbers()) {
                unsent.add(new Unsent(number, subject -> failure(subject, e)));
            }
        } finally {
            pack.clear();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void flushBefore(StreamMessage next) {
        int before = unsent.size();
        flush();
        if (unsent.size() > before) {
            throw unsent.get(before).failureFor().apply(next.subject());
        }
    }

    private RuntimeException failure(String subject, RuntimeException cause) {
        return cause instanceof IllegalStateException state ? Requests.notSent(connection, subject, state) : cause;
    }

    /** The client library counts a pack as one message. */
    private void countSent(int further) {
        if (connection.getStatistics() instanceof StatisticsCollector statistics) {
            for (int i = 0; i < further; i++) {
                statistics.incrementOut(0);
            }
        }
    }

    List<Unsent> takeUnsent() {
        if (unsent.isEmpty()) {
            return List.of();
        }
        List<Unsent> taken = unsent;
        unsent = new ArrayList<>();
        return taken;
    }
}
