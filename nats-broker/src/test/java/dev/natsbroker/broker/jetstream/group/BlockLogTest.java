package dev.natsbroker.broker.jetstream.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.replica.ReplicaBudgets;
import dev.natsbroker.broker.jetstream.replica.UnconfirmedTerms;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.vitals.RecentDurations;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BlockLogTest {

    private static final byte[] HALF_A_MEBIBYTE = new byte[512 << 10];

    private final ReplicaBudgets budgets = new ReplicaBudgets(usual(), usual(), usual(), usual(), usual(), usual());
    private final BlockLog own = newLeader();

    private static ServerBudget usual() {
        return new ServerBudget(ServerBudget.USUAL_GROUPS);
    }

    private BlockLog newLeader() {
        BlockLog log = new BlockLog(
                ClusterClock.real(ClusterClock.USUAL_ELECTION_TIMEOUT),
                Runnable::run,
                0,
                new BlobFiles(new SimulatedDisk(1), Path.of("/log"), BlobOptions.NONE, Runnable::run),
                new RecentDurations(),
                budgets,
                new Ignoring());
        log.lead(UnconfirmedTerms.next());
        return log;
    }

    private static void write(BlockLog log, int mebibytes) {
        for (int i = 0; i < 2 * mebibytes; i++) {
            log.append(1, (byte) 1, HALF_A_MEBIBYTE, 0, HALF_A_MEBIBYTE.length);
            log.commit(true);
        }
    }

    private List<BlockLog> others(int count, int mebibytes) {
        List<BlockLog> others = Stream.generate(this::newLeader).limit(count).toList();
        others.forEach(other -> write(other, mebibytes));
        return others;
    }

    @Test
    void shouldLeaveEachOfTheUsualGroupsItsWindow() {
        others(2, 9);
        others(29, 0);

        write(own, 7);

        assertThat(own.isOverloaded()).isFalse();
    }

    @Test
    void shouldPauseSoonerAmongManyBusyGroups() {
        others(31, 1);

        write(own, 2);

        assertThat(own.isOverloaded()).isTrue();
    }

    @Test
    void shouldNotCountGroupsThatAreClosed() {
        others(31, 1).forEach(BlockLog::leaveBudgets);

        write(own, 2);

        assertThat(own.isOverloaded()).isFalse();
    }

    private static final class Ignoring implements BlockLog.Listener {
        @Override
        public void durable(long position) {}

        @Override
        public void damaged(long asset, boolean isInGroup) {}

        @Override
        public void failed(Throwable cause) {}

        @Override
        public void erased() {}

        @Override
        public void checkpointRequested() {}
    }
}
