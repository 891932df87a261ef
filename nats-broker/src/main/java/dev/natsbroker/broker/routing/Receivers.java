package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.ShadowLink;
import dev.natsbroker.broker.account.ShadowSink;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.subject.Matches;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The matches of a subject, with what routing asks about them. Immutable. */
final class Receivers {
    private final Matches<Subscription> matches;
    private final List<PartitionGroup> partitioned;
    private final boolean local;
    private final boolean imported;
    private final @Nullable LinkSink onlyLink;
    private final @Nullable AccountBridge onlyBridge;

    Receivers(Matches<Subscription> matches) {
        this.matches = matches;
        this.partitioned = PartitionGroup.allIn(matches);
        this.local = partitioned.isEmpty()
                && all(matches, subscription -> subscription.isOfReceiver() && !isOfSuccessor(subscription));
        this.imported = !all(matches, subscription -> !isOfImporter(subscription.sink()));
        MessageSink only = matches.plainCount() == 1 && matches.groupCount() == 0
                ? matches.plain(0).sink()
                : null;
        this.onlyLink = only instanceof LinkSink link ? link : null;
        this.onlyBridge = only instanceof AccountBridge bridge ? bridge : null;
    }

    private static boolean isOfSuccessor(Subscription subscription) {
        byte[] queue = subscription.queue();
        return queue != null && SuccessorMarks.isGroup(queue);
    }

    private static boolean all(Matches<Subscription> matches, Predicate<Subscription> condition) {
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            if (!condition.test(matches.plain(i))) {
                return false;
            }
        }
        for (int g = 0, groups = matches.groupCount(); g < groups; g++) {
            for (int i = 0, n = matches.groupSize(g); i < n; i++) {
                if (!condition.test(matches.member(g, i))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Whether {@code sink} subscribes in another account that imports the stream. */
    static boolean isOfImporter(MessageSink sink) {
        return sink instanceof ShadowSink || sink instanceof ShadowLink;
    }

    /** The matching subscriptions. */
    Matches<Subscription> matches() {
        return matches;
    }

    /** The queue groups that stand for partitioned streams. */
    List<PartitionGroup> partitioned() {
        return partitioned;
    }

    /** Whether all receivers are in this account and on this server, and none needs {@link SuccessorMarks}. */
    boolean isLocal() {
        return local;
    }

    /** The link to another server if its single plain subscription is the only match; otherwise null. */
    @Nullable
    LinkSink onlyLink() {
        return onlyLink;
    }

    /** The bridge to another account if it is the only match; otherwise null. */
    @Nullable
    AccountBridge onlyBridge() {
        return onlyBridge;
    }

    /** Whether an account that imports the stream has a subscriber. */
    boolean isImported() {
        return imported;
    }
}
