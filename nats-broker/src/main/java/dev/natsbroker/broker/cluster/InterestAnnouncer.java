package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.link.Announcements;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells another server who listens here. Changes are collected on the threads that make them and leave on the connection's event loop, before any
 * message that was published later.
 */
public final class InterestAnnouncer implements Announcements {
    /** Writes the lines about one account. */
    public interface Writer {
        /** Adds the line that tells of {@code count} subscriptions with {@code key}, 0 if there are none any more. */
        void write(InterestKey key, int count, Staging target);
    }

    private record Change(Writer writer, InterestKey key, int count) {}

    private final OutboundLink link;
    private final Staging lines;
    private final Queue<Change> changes = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** @param link the way to the other server */
    public InterestAnnouncer(OutboundLink link) {
        this.link = link;
        this.lines = link.newStaging();
        link.announce(this);
    }

    /** Follows the interest of one account for {@code writer}. */
    public InterestListener listener(Writer writer) {
        return listener(writer, true);
    }

    /** The same where it does not matter how many members a queue group has. */
    public InterestListener listenerForAny(Writer writer) {
        return listener(writer, false);
    }

    private InterestListener listener(Writer writer, boolean countsMembers) {
        return new InterestListener() {
            @Override
            public void begin(Map<InterestKey, Integer> present) {
                present.forEach((key, count) -> changes.add(new Change(writer, key, count)));
                wake();
            }

            @Override
            public void changed(InterestKey key, int before, int count) {
                // Of plain subscriptions only matters whether there is one.
                if (countsMembers && key.queue() != null || before == 0 || count == 0) {
                    changes.add(new Change(writer, key, count));
                    wake();
                }
            }
        };
    }

    private void wake() {
        if (!isWoken.getAndSet(true)) {
            link.loop().tryExecute(link::flushAnnouncements);
        }
    }

    @Override
    public Staging take() {
        if (isWoken.get()) {
            isWoken.set(false); // first: what is added from now on wakes again
            for (Change change = changes.poll(); change != null; change = changes.poll()) {
                change.writer().write(change.key(), change.count(), lines);
            }
        }
        return lines;
    }
}
