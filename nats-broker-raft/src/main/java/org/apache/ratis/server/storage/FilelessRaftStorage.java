package org.apache.ratis.server.storage;

import java.io.File;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * A storage for Ratis that stores nothing. Its own writes and syncs the members of a group after each election, past the broker's file layer. Our
 * log holds the members, with checksums.
 */
public final class FilelessRaftStorage extends RaftStorageImpl {
    /** @param directory is not created */
    public FilelessRaftStorage(File directory) {
        super(directory, SizeInBytes.ZERO, StartupOption.RECOVER, CorruptionPolicy.EXCEPTION);
    }

    @Override
    public void writeRaftConfiguration(LogEntryProto configuration) {}

    /** Ignores the file that releases up to 0.5.0 have left. */
    @Override
    @SuppressWarnings("NullAway") // Ratis's method returns null too, but is not annotated
    public @Nullable RaftConfiguration readRaftConfiguration() {
        return null;
    }
}
