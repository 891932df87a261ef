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

/** The Ratis configuration for one group. */
final class RatisSettings {
    /** Also the time for which a follower rejects pre-votes after hearing from its leader. */
    static final int ELECTION_TENTHS_MIN = 9;

    static final int ELECTION_TENTHS_MAX = 12;

    /** The election timeout of the preferred first leader, when all servers start together. */
    static final int FIRST_ELECTION_TENTHS = 8;

    /** Allows for clock drift. */
    static final int LEASE_TENTHS = 6;

    /** The owner already limits unconfirmed blocks, and a block that Ratis rejects waits for the next tick. */
    private static final int PENDING_WRITES_MAX = 1 << 20;

    private static final SizeInBytes PENDING_BYTES_MAX = SizeInBytes.valueOf(1L << 40);

    private static final int SILENT_NEWCOMER_TENTHS = 50;
    private static final int NEWCOMER_LAG_MAX = 64;

    private RatisSettings() {}

    /** @param isFirstLeader whether this server stands before the others when all start together */
    static RaftProperties properties(Tuning tuning, Path directory, boolean isFirstLeader) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new PeerRpcType());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(scratch(directory).toFile()));
        setTimeouts(properties, tuning, isFirstLeader);
        setWrites(properties);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, 1); // keeps replies in order
        RaftServerConfigKeys.setStagingTimeout(properties, timeout(tuning, SILENT_NEWCOMER_TENTHS));
        RaftServerConfigKeys.setStagingCatchupGap(properties, NEWCOMER_LAG_MAX);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false); // would be a second sync for each commit
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false); // one thread appends
        return properties;
    }

    private static void setTimeouts(RaftProperties properties, Tuning tuning, boolean isFirstLeader) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, timeout(tuning, ELECTION_TENTHS_MIN));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, timeout(tuning, ELECTION_TENTHS_MAX));
        if (isFirstLeader) {
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, timeout(tuning, FIRST_ELECTION_TENTHS));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, timeout(tuning, FIRST_ELECTION_TENTHS));
        }
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, timeout(tuning, ELECTION_TENTHS_MAX));
        // A process that was suspended keeps running.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(Integer.MAX_VALUE, TimeUnit.SECONDS));
    }

    /** No write is retried under its id and nothing reads through Ratis, so its caches for both are disabled. */
    private static void setWrites(RaftProperties properties) {
        RaftServerConfigKeys.Write.setElementLimit(properties, PENDING_WRITES_MAX);
        RaftServerConfigKeys.Write.setByteLimit(properties, PENDING_BYTES_MAX);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Read.ReadAfterWriteConsistent.setWriteIndexCacheExpiryTime(properties, TimeDuration.ZERO);
    }

    /** Ratis would believe a list of members that it finds here, where earlier releases let it write one. Only the log holds the members. */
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

    private static TimeDuration timeout(Tuning tuning, int tenths) {
        return TimeDuration.valueOf(TimeUnit.NANOSECONDS.toMillis(tuning.timeoutNanos(tenths)), TimeUnit.MILLISECONDS);
    }
}
