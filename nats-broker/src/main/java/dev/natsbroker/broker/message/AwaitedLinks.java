package dev.natsbroker.broker.message;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The full links that one sender waits for. Owned by the sender's thread. */
public final class AwaitedLinks implements PausableSender {
    /** How often a waiting sender looks at its links. */
    public static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private @Nullable Set<LinkBacklog> links;

    @Override
    public void waitFor(LinkBacklog link) {
        if (links == null) {
            links = new HashSet<>();
        }
        links.add(link);
    }

    /** Whether a link has not had room since it was added. */
    public boolean isWaiting() {
        return isWaiting(LinkBacklog::isFull);
    }

    /** The same for a sender with its own test. */
    public boolean isWaiting(Predicate<LinkBacklog> lacksRoom) {
        if (links != null && links.removeIf(lacksRoom.negate()) && links.isEmpty()) {
            links = null;
        }
        return links != null;
    }

    /** Moves the links to a new instance; returns null if there are none. */
    public @Nullable AwaitedLinks take() {
        if (links == null) {
            return null;
        }
        AwaitedLinks taken = new AwaitedLinks();
        taken.links = links;
        links = null;
        return taken;
    }

    /** Forgets the links. */
    public void clear() {
        links = null;
    }
}
