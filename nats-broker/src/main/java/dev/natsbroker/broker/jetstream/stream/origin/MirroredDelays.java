package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.core.DelayedCopies;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.jetstream.stream.core.EndedDelays;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.message.Message;

/** Removes a mirror's delayed messages that no longer wait at its origin. Owned by the lane. */
final class MirroredDelays {
    private final StreamContext context;
    private final StreamCommit commit;
    private final UsageReport usage;
    private final SubjectFilter waiting = SubjectFilter.of(DelayedSubjects.FILTER);
    private final StoredMessage message = new StoredMessage();
    private final PublishHeaders headers = new PublishHeaders();

    MirroredDelays(StreamContext context, StreamCommit commit, UsageReport usage) {
        this.context = context;
        this.commit = commit;
        this.usage = usage;
    }

    /** Whether a delivery is a delayed message that the mirror lacks: release 0.7.0 passed their sequences without copying them. */
    boolean isUncopied(Message delivered, long sequence) {
        headers.scan(delivered.buffer(), delivered.bodyOffset(), delivered.headersLength());
        return DelayedCopies.isOne(headers) && !context.store().has(sequence);
    }

    void remove(EndedDelays.Range range) {
        context.services()
                .work()
                .begin(new Removal(
                        range.from(), Math.min(range.to(), context.store().lastSequence())));
    }

    /** Works in steps, because a purge may have cancelled any number of messages. */
    private final class Removal implements IncrementalTask {
        private final long to;
        private long from;

        Removal(long from, long to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public int step(int work) {
            for (int left = work; left > 0; left--) {
                if (from > to || !context.isActive() || context.store().hasFailed()) {
                    return left;
                }
                removeNext();
            }
            return 0;
        }

        private void removeNext() {
            WritableStore store = context.store();
            long sequence = store.nextMatching(waiting, from);
            from = (sequence == 0 ? to : sequence) + 1;
            if (sequence > 0
                    && sequence <= to
                    && store.read(sequence, message)
                    && DelayedSubjects.isWaiting(message, headers)
                    && store.remove(sequence, false)) {
                usage.shrunk();
                commit.removed();
            }
        }
    }
}
