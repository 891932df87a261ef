package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** How Ratis is set up for one group. */
final class RatisSettings {
    /** For so long after it has heard its leader, a follower refuses trial votes. */
    private static final int LOYALTY_TICKS = 7;

    /** Ratis's own timer is coarse, so {@link Elections} usually comes first. */
    private static final int TIMEOUT_TICKS_MAX = 20;

    private static final int SILENT_NEWCOMER_TICKS = 50;
    private static final int NEWCOMER_LAG_MAX = 64;

    private RatisSettings() {}

    static RaftProperties properties(Tuning tuning, Path directory) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new PeerRpcType());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(scratch(directory).toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, ticks(tuning, LOYALTY_TICKS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, ticks(tuning, TIMEOUT_TICKS_MAX));
        RaftServerConfigKeys.setStagingTimeout(properties, ticks(tuning, SILENT_NEWCOMER_TICKS));
        RaftServerConfigKeys.setStagingCatchupGap(properties, NEWCOMER_LAG_MAX);
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true); // one of two is replaced
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false); // would be a second sync for each commit
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false); // one thread appends
        return properties;
    }

    /** Ratis insists on writing down the members. That file has no checksum and the log knows them, so it is never read. */
    static RaftStorage emptyStorage(Path directory) throws IOException {
        RaftStorage storage = StorageImplUtils.newRaftStorage(
                scratch(directory).toFile(),
                SizeInBytes.ZERO,
                RaftStorage.StartupOption.RECOVER,
                RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        Disk.system().createDirectories(current);
        for (Path file : Disk.system().list(current)) {
            Disk.system().delete(file);
        }
        return storage;
    }

    private static Path scratch(Path directory) {
        return directory.resolve("ratis");
    }

    private static TimeDuration ticks(Tuning tuning, int ticks) {
        return TimeDuration.valueOf(TimeUnit.NANOSECONDS.toMillis(tuning.nanos(ticks)), TimeUnit.MILLISECONDS);
    }
}
