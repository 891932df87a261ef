package dev.natsbroker.broker.jetstream.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.journal.MemoryLogs;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import dev.natsbroker.broker.jetstream.stream.LaneFixture;
import dev.natsbroker.broker.jetstream.stream.core.CommitQueue;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.runtime.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LaneResourcesTest {
    private static final long START = 1000;

    @AutoClose
    private final LaneFixture fixture = new LaneFixture();

    private final StreamServices shared = fixture.streamLane();
    private final MemoryLogs logs = new MemoryLogs(1);
    private final LaneLog first = log();
    private final LaneLog second = log();
    private final LaneResources lane = new LaneResources(0, shared, first, new NoPublishers());

    private LaneLog log() {
        CommitQueue own = new CommitQueue(failure -> {
            throw new AssertionError(failure);
        });
        return new LaneLog(0, shared.withCommits(own), shared.log());
    }

    private CompletableFuture<String> change(LaneLog log) {
        return fixture.ask(() -> {
            long position = log.commands().append(1, (byte) 1, new byte[10], 0, 10);
            return log.commits().future(position, "durable");
        });
    }

    @Test
    void shouldNotLetTheAnswersOfOneLogWaitForAnother() {
        // given
        fixture.run(() -> {
            lane.add(second);
            first.opened(logs.open(0, START, lane, first), UnwrittenTails.writtenAtOnce(Long.MAX_VALUE));
            second.opened(logs.open(1, START, lane, second), UnwrittenTails.writtenAtOnce(Long.MAX_VALUE));
            logs.hold(0, true);
        });

        // when
        CompletableFuture<String> held = change(first);
        CompletableFuture<String> free = change(second);

        // then
        assertThat(free).succeedsWithin(Await.LIMIT);
        assertThat(held).isNotDone();
        fixture.run(() -> logs.hold(0, false));
        assertThat(held).succeedsWithin(Await.LIMIT);
    }

    private static final class NoPublishers implements AccountPublishers {
        @Override
        public Publisher of(Account account) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sweep() {}

        @Override
        public void flush() {}
    }
}
