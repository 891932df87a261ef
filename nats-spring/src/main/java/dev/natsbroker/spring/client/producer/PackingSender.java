package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.AgentTrace;
import dev.natsbroker.spring.client.PublishPack;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.wire.OutboundFilter;
import dev.natsbroker.spring.client.wire.OwnedInbox;
import dev.natsbroker.spring.client.wire.QueuedPacks;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.Probe;
import io.nats.client.Connection;
import io.nats.client.StatisticsCollector;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NoOpStatistics;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hands publishes to jnats, in order: alone, or in a {@link PublishPack}, since jnats' cost for a message hardly depends on its size. Guarded by
 * the lock of its {@link Producer}.
 */
final class PackingSender {
    /** A message that jnats has rejected. */
    record Unsent(PendingPublish publish, RuntimeException failure) {}

    private final Connection connection;
    private final OwnedInbox inbox;
    private final String replyPrefix;
    private final @Nullable PublishPack pack;
    private final QueuedPacks queued = QueuedPacks.create();
    private final List<PendingPublish> packed = new ArrayList<>();
    private List<Unsent> unsent = new ArrayList<>();
    /** Set while rejected messages have not been taken, so that none can overtake them. */
    private @Nullable IllegalStateException blockage;

    /** Packs need the {@link OutboundFilter} on the connection's socket. */
    PackingSender(Connection connection, boolean isFiltered) {
        boolean packs =
                isFiltered && !AgentTrace.HAS_AGENT; // it traces the messages that jnats sees, so it must see each
        this.connection = connection;
        this.inbox = OwnedInbox.of(connection);
        this.replyPrefix = inbox.subject() + (packs ? OutboundFilter.INBOX_MARK : "") + ".";
        this.pack = packs ? new PublishPack(replyPrefix) : null;
    }

    static void check() {
        PublishPack.checkHeaders();
        count(new NoOpStatistics(), 1, 1);
    }

    /** The reply subject of a message is this and its stamp. */
    String replyPrefix() {
        return replyPrefix;
    }

    /** See {@link OwnedInbox#proof}. */
    String proof() {
        return inbox.proof();
    }

    boolean canPack() {
        return pack != null;
    }

    /** Whether the messages that jnats still had queued for a lost connection are kept from the next one. */
    boolean dropsStaleMessages() {
        return canPack();
    }

    /** Tells the socket's {@link OutboundFilter} that what follows is meant for it. Returns false if that has to be tried again. */
    boolean beginConnection() {
        flush();
        try {
            if (canPack()) {
                publishUninterrupted(() -> connection.publish(OutboundFilter.BEGIN_SUBJECT, null));
            }
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /** How many messages wait for {@link #flush}. */
    int held() {
        return packed.size();
    }

    /** Sends the message now, after those that are held. If that fails, {@link #takeUnsent} has it. */
    void send(PendingPublish publish, Stamp stamp) {
        flush();
        StreamMessage message = publish.message();
        try {
            Runnable send = () -> connection.publish(
                    message.subject(), replyPrefix + stamp.text(), headersOf(publish), message.body());
            publishUninterrupted(publish.call().trace().wrap(send));
        } catch (RuntimeException e) {
            reject(publish, e);
        }
    }

    /** Sends an empty message that is repeated until it has an answer. */
    void probe(String subject, Stamp stamp, Headers headers) {
        flush();
        try {
            publishUninterrupted(() -> connection.publish(subject, replyPrefix + stamp.text(), headers, new byte[0]));
        } catch (IllegalStateException | IllegalArgumentException e) {
            // its publish times out if that lasts
        }
    }

    private static @Nullable Headers headersOf(PendingPublish publish) {
        Headers given = publish.message().headers();
        String id = publish.addedId();
        Headers all = id == null ? given : new Headers(given).put(NatsJetStreamConstants.MSG_ID_HDR, id);
        if (!publish.isProbe()) {
            return all;
        }
        Headers probe = Probe.from(all);
        probe.remove(
                NatsJetStreamConstants.EXPECTED_LAST_SEQ_HDR,
                NatsJetStreamConstants.EXPECTED_LAST_SUB_SEQ_HDR,
                NatsJetStreamConstants.EXPECTED_LAST_SUB_SEQ_SUB_HDR);
        return probe;
    }

    /** As {@link #send}, but may hold the message until its pack is full or {@link #flush} is called. */
    void sendSoon(PendingPublish publish, Stamp stamp) {
        StreamMessage message = publish.message();
        int limit = (int) Math.min(QueuedPacks.PACK_CAPACITY, connection.getMaxPayload());
        if (pack == null
                || publish.isProbe()
                || pack.lengthOf(message) > Math.min(PublishPack.MESSAGE_MAX, limit / 2)
                || !needsNoCheck(pack, message)) {
            send(publish, stamp);
            return;
        }
        if (!pack.hasRoomFor(message, limit)) {
            flush();
        }
        pack.add(message, stamp, publish.addedId());
        packed.add(publish);
    }

    /** Whether jnats would certainly accept the message. */
    private boolean needsNoCheck(PublishPack into, StreamMessage message) {
        return PublishPack.isPlain(message.subject())
                && into.lineLengthOf(message) <= connection.getOptions().getMaxControlLine()
                && connection.getServerInfo().isHeadersSupported();
    }

    /** Sends the messages that are held; if that fails, {@link #takeUnsent} has them. */
    void flush() {
        if (pack == null || packed.isEmpty()) {
            return;
        }
        int length = pack.length();
        byte[] reference = pack.moveTo(queued);
        try {
            publishUninterrupted(() -> connection.publish(OutboundFilter.PACK_SUBJECT, reference));
            if (connection.getStatistics() instanceof StatisticsCollector statistics) {
                count(statistics, packed.size() - 1, length);
            }
        } catch (RuntimeException e) {
            queued.remove(reference);
            packed.forEach(publish -> reject(publish, e));
        } finally {
            packed.clear();
        }
    }

    /** jnats discards the message of an interrupted thread, and a thread also sends the messages of others. */
    private void publishUninterrupted(Runnable publish) {
        if (blockage != null) {
            throw blockage;
        }
        boolean wasInterrupted = Thread.interrupted();
        try {
            publish.run();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void reject(PendingPublish publish, RuntimeException failure) {
        unsent.add(new Unsent(publish, failure));
        if (failure instanceof IllegalStateException state) {
            blockage = state;
        }
    }

    /** jnats counts only the envelope. */
    @SuppressWarnings("deprecation") // no other method counts bytes without a message
    private static void count(StatisticsCollector statistics, int further, int bytes) {
        for (int i = 0; i < further; i++) {
            statistics.incrementOut(0);
        }
        statistics.incrementOutBytes(bytes);
    }

    List<Unsent> takeUnsent() {
        if (unsent.isEmpty()) {
            return List.of();
        }
        List<Unsent> taken = unsent;
        unsent = new ArrayList<>();
        blockage = null;
        return taken;
    }
}
