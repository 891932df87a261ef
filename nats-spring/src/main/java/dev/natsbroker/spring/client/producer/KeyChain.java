package dev.natsbroker.spring.client.producer;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The pending messages of one key, which are stored in order. Guarded by the lock of its {@link Producer}, except where it says otherwise. */
public final class KeyChain {
    private static final long INTACT = Long.MAX_VALUE;

    /** A pause that concerns the orders from {@code first} to {@code last}, even if the key is resumed before it is their turn. */
    private record Gap(KeyPause pause, long first, long last) {}

    private final @Nullable String key;
    private List<Gap> gaps = List.of();
    private int pending;
    private @Nullable PendingPublish last;
    /** How many pending messages were added before the latest gap. */
    private int beforeLatestGap;
    /** The order of the first message that has failed in a chain without a key. */
    private long brokenAt = INTACT;

    private volatile long lastOrder;
    private volatile long lastOrderAtWait;

    /** Creates a chain whose messages the caller chooses. Once one of them has failed, all later ones fail too, whatever their streams. */
    public KeyChain() {
        this(null);
    }

    KeyChain(@Nullable String key) {
        this.key = key;
    }

    /** Null unless the producer has made the chain. */
    @Nullable
    String key() {
        return key;
    }

    void added(PendingPublish publish) {
        pending++;
        last = publish;
        lastOrder = publish.order();
    }

    void ended(PendingPublish publish, boolean hasFailed) {
        if (--pending == 0) {
            last = null;
        }
        if (hasFailed && key == null) {
            brokenAt = Math.min(brokenAt, publish.order());
        }
        if (!gaps.isEmpty() && publish.order() <= gaps.get(gaps.size() - 1).last && --beforeLatestGap == 0) {
            gaps = List.of();
        }
    }

    /** Its latest message; null if none is pending. */
    @Nullable
    PendingPublish last() {
        return last;
    }

    boolean isBrokenBefore(PendingPublish publish) {
        return brokenAt < publish.order();
    }

    /** Applies a pause to the messages that are pending behind one that is about to end. */
    void pauseBehind(PendingPublish failed, KeyPause pause) {
        gaps = new ArrayList<>(gaps);
        gaps.add(new Gap(pause, failed.order() + 1, lastOrder));
        beforeLatestGap = pending;
    }

    /** The pauses, in any stream, that earlier messages have caused and that were not over at the call of this one. */
    List<KeyPause> pausesBefore(PendingPublish publish) {
        if (gaps.isEmpty()) {
            return publish.pausesAtCall();
        }
        List<KeyPause> all = new ArrayList<>(publish.pausesAtCall());
        gaps.stream()
                .filter(gap -> gap.first <= publish.order() && publish.order() <= gap.last)
                .forEach(gap -> all.add(gap.pause));
        return all;
    }

    /** Thread-safe, like the next two. */
    boolean endsWith(long order) {
        return lastOrder == order;
    }

    void awaited() {
        lastOrderAtWait = lastOrder;
    }

    /** Whether the application has waited for one of the messages, and has published none since. */
    boolean isAwaited() {
        return lastOrderAtWait == lastOrder;
    }
}
