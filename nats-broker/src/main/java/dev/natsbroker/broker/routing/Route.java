package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The receivers of one subject as found at two generations of an account's interest. Immutable; owned by the cache of one thread.
 *
 * <p>A route may also stand for all subjects that start with the same bytes: see {@link RouteCache#keyLength}.
 */
final class Route {
    private final int hash;
    private final int literalGeneration;
    private final int wildcardGeneration;
    private final boolean prefix;
    private final byte[] key;
    private final Matches<Subscription> matches;
    private final boolean local;
    private final @Nullable LinkSink onlyLink;

    Route(
            byte[] bytes,
            int offset,
            int length,
            boolean prefix,
            int hash,
            int literalGeneration,
            int wildcardGeneration,
            Matches<Subscription> matches) {
        this.hash = hash;
        this.literalGeneration = literalGeneration;
        this.wildcardGeneration = wildcardGeneration;
        this.prefix = prefix;
        this.key = Arrays.copyOfRange(bytes, offset, offset + length);
        this.matches = matches;
        this.local = isLocal(matches);
        this.onlyLink = onlyLink(matches);
    }

    private static @Nullable LinkSink onlyLink(Matches<Subscription> matches) {
        boolean isSingle = matches.plainCount() == 1 && matches.groupCount() == 0;
        return isSingle && matches.plain(0).sink() instanceof LinkSink link ? link : null;
    }

    private static boolean isLocal(Matches<Subscription> matches) {
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            if (!matches.plain(i).isOfReceiver()) {
                return false;
            }
        }
        for (int g = 0, groups = matches.groupCount(); g < groups; g++) {
            for (int i = 0, n = matches.groupSize(g); i < n; i++) {
                if (!matches.member(g, i).isOfReceiver()) {
                    return false;
                }
            }
        }
        return true;
    }

    int hash() {
        return hash;
    }

    /** Whether it is that of the subject, or of the subject's beginning if it stands for a prefix. */
    boolean isFor(byte[] bytes, int offset, int length) {
        int own = key.length;
        return (prefix ? own < length : own == length) && Subjects.equal(key, 0, bytes, offset, own);
    }

    boolean isPrefix() {
        return prefix;
    }

    boolean isCurrent(int currentLiteral, int currentWildcard) {
        return literalGeneration == currentLiteral && wildcardGeneration == currentWildcard;
    }

    /** Who listens. */
    Matches<Subscription> matches() {
        return matches;
    }

    /** Whether all receivers are in this account and on this server. */
    boolean isLocal() {
        return local;
    }

    /** The way to another server, if its one plain subscription is all that listens; otherwise null. */
    @Nullable
    LinkSink onlyLink() {
        return onlyLink;
    }
}
