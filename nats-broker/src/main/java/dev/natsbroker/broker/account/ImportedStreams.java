package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets the subscriptions of one account receive the streams of others: each that has something in common with an import gets a shadow in the
 * account that exports. So a message finds all of its receivers in the account that it is published in, and queue groups have members of
 * several accounts, as in nats-server. Thread-safe.
 */
public final class ImportedStreams {
    /** What servers subscribe to in order to find loops: it belongs to one account. */
    private static final byte[] LOOP_DETECTION = "$LDS.>".getBytes(StandardCharsets.US_ASCII);

    /** A subscription in the account that exports. */
    private record Shadow(Interest interest, Subscription subscription) {}

    private final List<StreamImport> imports;
    private final Map<Subscription, List<Shadow>> shadows = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** @param imports the streams that the account imports */
    public ImportedStreams(List<StreamImport> imports) {
        this.imports = List.copyOf(imports);
    }

    /** The account has one more subscription. */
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
                removed(subscription); // it ended meanwhile
            }
        }
    }

    private static boolean receivesImports(Subscription subscription) {
        MessageSink sink = subscription.sink();
        if (sink instanceof ShadowSink || sink instanceof ShadowLink || sink.isObserver()) {
            return false; // imports are not passed on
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
        Subscription shadow = new Subscription(sink, filter, subscription.queue(), subscription.sid());
        shadow.weight(subscription.weight());
        return shadow;
    }

    /** A subscription of a leaf node stands for another number of members now. */
    void weighed(Subscription subscription) {
        shadows.getOrDefault(subscription, List.of())
                .forEach(shadow -> shadow.interest().weigh(shadow.subscription(), subscription.weight()));
    }

    /** A subscription of the account has ended. */
    void removed(Subscription subscription) {
        List<Shadow> gone = shadows.remove(subscription);
        if (gone != null) {
            gone.forEach(shadow -> shadow.interest().remove(shadow.subscription()));
        }
    }

    /** The account imports these streams no longer. */
    void close() {
        closed = true;
        shadows.keySet().forEach(this::removed);
    }
}
