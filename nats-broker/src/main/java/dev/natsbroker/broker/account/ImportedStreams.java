package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Origins;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Implements the stream imports of one account: each subscription that overlaps an import gets a shadow subscription in the exporting account.
 * A message thus finds all its receivers in the account in which it is published, and queue groups can span accounts, as in nats-server.
 * Thread-safe.
 */
public final class ImportedStreams {
    /** The subjects for leaf node loop detection, which stay within one account. */
    private static final byte[] LOOP_DETECTION = "$LDS.>".getBytes(StandardCharsets.US_ASCII);

    /** What a shadow takes more than another subscription. */
    private static final int SHADOW_BYTES = 40;

    /** A shadow subscription in the exporting account. */
    private record Shadow(Interest interest, Subscription subscription) {}

    private final List<StreamImport> imports;
    private final Map<Subscription, List<Shadow>> shadows = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /**
     * Creates the stream imports of one account.
     *
     * @param imports the streams that the account imports
     */
    public ImportedStreams(List<StreamImport> imports) {
        this.imports = List.copyOf(imports);
    }

    /** Handles a new subscription of the account. */
    void added(Subscription subscription) {
        if (!receivesImports(subscription)) {
            return;
        }
        List<Shadow> made = new ArrayList<>();
        for (StreamImport imported : imports) {
            byte[] filter = imported.subjects().reversed().mapFilter(subscription.subject());
            if (filter != null) {
                made.add(new Shadow(imported.exporter().interest(), shadowOf(subscription, imported, filter)));
            }
        }
        if (!made.isEmpty() && shadows.putIfAbsent(subscription, made) == null) {
            made.forEach(shadow -> shadow.interest().add(shadow.subscription()));
            if (subscription.isClosed() || closed) {
                removed(subscription); // it was removed concurrently
            }
        }
    }

    private static boolean receivesImports(Subscription subscription) {
        MessageSink sink = subscription.sink();
        if (sink instanceof ShadowSink || sink instanceof ShadowLink || sink.isObserver()) {
            return false; // imports are not transitive
        }
        if (sink instanceof LinkSink link) {
            // Servers behind routes and gateways know the imports themselves; a leaf node has accounts of its own.
            return link.kind() == ConnectionKind.LEAF && !Subjects.covers(LOOP_DETECTION, subscription.subject());
        }
        return subscription.isOfReceiver();
    }

    private static Subscription shadowOf(Subscription subscription, StreamImport imported, byte[] filter) {
        MessageSink sink = subscription.sink() instanceof LinkSink link
                ? new ShadowLink(link, imported)
                : new ShadowSink(subscription, imported);
        // An imported message may return to the leaf node's cluster, so the origin matters only for isolation.
        byte[] origin = Origins.isIsolated(subscription.origin()) ? subscription.origin() : null;
        Subscription shadow = new Subscription(sink, filter, subscription.queue(), subscription.sid(), origin);
        shadow.weight(subscription.weight());
        return shadow;
    }

    /** Handles a change in the queue weight of a leaf node's subscription. */
    void weighed(Subscription subscription) {
        shadows.getOrDefault(subscription, List.of())
                .forEach(shadow -> shadow.interest().weigh(shadow.subscription(), subscription.weight()));
    }

    void withdrawn(Subscription subscription) {
        shadows.getOrDefault(subscription, List.of())
                .forEach(shadow -> shadow.interest().withdraw(shadow.subscription()));
    }

    /** The heap that the shadows of a subscription take. */
    int heapBytesOf(Subscription subscription) {
        return shadows.getOrDefault(subscription, List.of()).stream()
                .mapToInt(shadow -> SHADOW_BYTES + shadow.interest().heapBytesOf(shadow.subscription()))
                .sum();
    }

    /** The most that the shadows of subscriptions to these subjects would take. */
    long heapBytesOf(List<String> subjects) {
        long bytes = 0;
        for (StreamImport imported : imports) {
            SubjectPairing toExporter = imported.subjects().reversed();
            List<String> filters = new ArrayList<>();
            for (String subject : subjects) {
                byte[] filter = toExporter.mapFilter(subject.getBytes(StandardCharsets.UTF_8));
                if (filter != null) {
                    filters.add(new String(filter, StandardCharsets.UTF_8));
                }
            }
            bytes += (long) SHADOW_BYTES * filters.size() + SubscriptionSize.ofAll(filters);
        }
        return bytes;
    }

    /** Handles a removed subscription of the account. */
    void removed(Subscription subscription) {
        List<Shadow> gone = shadows.remove(subscription);
        if (gone != null) {
            gone.forEach(shadow -> shadow.interest().remove(shadow.subscription()));
        }
    }

    /** Removes all shadow subscriptions when the account stops importing these streams. */
    void close() {
        closed = true;
        shadows.keySet().forEach(this::removed);
    }
}
