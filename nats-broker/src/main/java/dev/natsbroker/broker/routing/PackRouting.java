package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.PackReader;
import dev.natsbroker.broker.message.PackSink;
import dev.natsbroker.broker.message.PackWriter;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a pack may stand for its messages: only if their subject has one receiver, which accepts packs. Everything else, such as a stream,
 * an import, a queue group or a second subscriber, gets single messages by the ordinary path. Owned by the thread of its router.
 */
public final class PackRouting {
    private final DeliveryBatch batch;
    private final PackWriter writer;
    private final PackReader reader = new PackReader();

    PackRouting(DeliveryBatch batch) {
        this.batch = batch;
        this.writer = new PackWriter(batch);
    }

    /** Opens a pack of a consumer on this server; returns null if its messages have to be sent singly. */
    @Nullable
    PackWriter open(byte[] subject, byte[] ackPrefix, long bytesMax, MatchCache matchCache) {
        Subscription only = onlyReceiver(matchCache.find(subject, 0, subject.length), MessageSource.SYSTEM);
        return only != null && writer.open(only, subject, ackPrefix, bytesMax) ? writer : null;
    }

    /** Sends the open pack, so that the next message does not overtake it. */
    void sendOpen() {
        writer.send();
    }

    /** Reads a pack of another server; returns null if it is malformed. The reader is valid until the next call. */
    public @Nullable PackReader read(Message pack) {
        return reader.open(pack) ? reader : null;
    }

    /** Delivers the pack that was {@linkplain #read read} last; returns false if its messages have to be routed singly. */
    public boolean deliverWhole(Message pack, MatchCache matchCache, MessageSource source) {
        Subscription only =
                onlyReceiver(matchCache.find(pack.subjectBuffer(), pack.subjectOffset(), pack.subjectLength()), source);
        if (only == null
                || !(only.sink() instanceof PackSink sink)
                || sink.packBytesMax(pack, only, batch) < pack.bodyLength()
                || hasTracedMessage(matchCache)) {
            return false;
        }
        sink.deliverPack(pack, reader.count(), reader.bodyBytes(), only, batch);
        return true;
    }

    private boolean hasTracedMessage(MatchCache matchCache) {
        boolean isTraced = false;
        while (!isTraced && reader.next()) {
            isTraced = Tracing.isAskedFor(reader.entry(), matchCache);
        }
        reader.rewind();
        return isTraced;
    }

    private static @Nullable Subscription onlyReceiver(Receivers receivers, MessageSource source) {
        Matches<Subscription> matches = receivers.matches();
        Subscription only = null;
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            Subscription each = matches.plain(i);
            if (!(each.sink() instanceof LinkSink link) || link.takesFrom(source, false)) {
                if (only != null) {
                    return null;
                }
                only = each;
            }
        }
        return matches.groupCount() == 0 ? only : null;
    }
}
