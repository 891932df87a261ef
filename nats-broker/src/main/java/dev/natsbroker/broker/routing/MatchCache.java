package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.PrefixedSubjects;
import dev.natsbroker.broker.message.AwaitedSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.Subjects;
import java.util.IntSummaryStatistics;
import org.jspecify.annotations.Nullable;

/**
 * Caches the receivers of subjects for one account and one publishing thread, which owns it.
 *
 * <p>A direct-mapped table: two subjects that hash to the same slot evict each other. The table grows up to a limit while collisions are
 * frequent, so an account with few subjects uses little memory.
 */
public final class MatchCache {
    private static final int FIRST_CAPACITY = 64;
    private static final int CAPACITY_MAX = 1 << 16;

    private static final PrefixedSubjects[] PREFIXED = PrefixedSubjects.values();

    private final Account account;
    private final Interest interest;
    private @Nullable Receivers[] table = new @Nullable Receivers[FIRST_CAPACITY];
    /** The receivers of the last message. Publishers often repeat a subject, which then need not be hashed. */
    private @Nullable Receivers last;

    /** Caches the matches of {@link Account#awaited}. */
    private @Nullable MatchCache awaited;

    private int lastChange;
    private int sweptChange;
    private int displaced;
    private long hits;
    private long misses;

    MatchCache(Account account) {
        this(account, account.interest());
    }

    private MatchCache(Account account, Interest interest) {
        this.account = account;
        this.interest = interest;
    }

    /** The account whose receivers are cached. */
    public Account account() {
        return account;
    }

    /** The receiver for which {@code message} may wait, or null. */
    @Nullable
    AwaitedSink awaitedFor(Message message) {
        if (!account.hasAwaited()) {
            return null;
        }
        if (awaited == null) {
            awaited = new MatchCache(account, account.awaited());
        }
        Matches<Subscription> matches = awaited.find(
                        message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                .matches();
        return matches.plainCount() > 0 && matches.plain(0).sink() instanceof AwaitedSink sink ? sink : null;
    }

    Receivers find(byte[] bytes, int offset, int length) {
        Receivers latest = last;
        if (latest != null && lastChange == interest.changes() && latest.isFor(bytes, offset, length)) {
            hits++;
            return latest;
        }
        int change = interest.changes();
        Receivers found = findInTable(bytes, offset, length);
        last = found;
        lastChange = change;
        return found;
    }

    private Receivers findInTable(byte[] bytes, int offset, int length) {
        int key = keyLength(bytes, offset, length);
        boolean prefix = key < length;
        int hash = Subjects.hash(bytes, offset, key);
        int literal = interest.literalGeneration(hash);
        int wildcard = interest.wildcardGeneration();
        int slot = slot(hash);
        Receivers cached = table[slot];
        if (cached != null
                && cached.hash() == hash
                && cached.isPrefix() == prefix
                && cached.isFor(bytes, offset, length)) {
            if (cached.isCurrent(literal, wildcard)) {
                hits++;
                return cached;
            }
        } else if (cached != null) {
            growIfCrowded();
            slot = slot(hash);
        }
        misses++;
        // The generations were read before the match, so a concurrent change marks the entry as stale instead of
        // leaving it wrong.
        Receivers found = new Receivers(
                bytes, offset, key, prefix, hash, literal, wildcard, interest.match(bytes, offset, length));
        table[slot] = found;
        return found;
    }

    /** The length of the subject's cache key: the whole subject, except for {@link PrefixedSubjects}, which would otherwise never hit the cache. */
    private int keyLength(byte[] bytes, int offset, int length) {
        if (bytes[offset] == '$' || (bytes[offset] == '_' && length > 1 && bytes[offset + 1] == 'R')) {
            for (PrefixedSubjects family : PREFIXED) {
                int key = family.keyLength(bytes, offset, length);
                if (key > 0) {
                    return interest.areAlike(family) ? key : length;
                }
            }
        }
        return length;
    }

    /** The low bits select the generation stripe, so the slot also uses the high bits. */
    private int slot(int hash) {
        return (hash ^ (hash >>> 15)) & (table.length - 1);
    }

    private void growIfCrowded() {
        displaced++;
        if (displaced > table.length / 2 && table.length < CAPACITY_MAX) {
            table = new @Nullable Receivers[table.length * 4];
            displaced = 0;
        }
    }

    /** Drops the outdated entries. Their subjects may never be published again, and they keep closed connections and deleted streams reachable. */
    void sweep() {
        if (awaited != null) {
            awaited.sweep();
        }
        int change = interest.changes();
        if (change == sweptChange) {
            return;
        }
        sweptChange = change;
        last = null;
        for (int slot = 0; slot < table.length; slot++) {
            Receivers receivers = table[slot];
            if (receivers != null && !isCurrent(receivers)) {
                table[slot] = null;
            }
        }
    }

    private boolean isCurrent(Receivers receivers) {
        return receivers.isCurrent(interest.literalGeneration(receivers.hash()), interest.wildcardGeneration());
    }

    /** Statistics of the receiver counts of the valid cache entries. */
    public IntSummaryStatistics fanouts() {
        IntSummaryStatistics fanouts = new IntSummaryStatistics();
        for (Receivers receivers : table) {
            if (receivers != null && isCurrent(receivers)) {
                fanouts.accept(
                        receivers.matches().plainCount() + receivers.matches().groupCount());
            }
        }
        return fanouts;
    }

    /** The number of cache hits. */
    public long hits() {
        return hits;
    }

    /** The number of cache misses. */
    public long misses() {
        return misses;
    }
}
