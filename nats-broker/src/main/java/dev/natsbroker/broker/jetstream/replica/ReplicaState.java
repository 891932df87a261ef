package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the blocks of a log build up. Called on the replica's lane, where the futures complete, except where noted. */
public interface ReplicaState {

    /**
     * Everything that was applied or proposed at one moment.
     *
     * @param folders as in the manifest
     * @param note as in the manifest; called in the background
     * @param write makes the folders durable; called in the background, once all that they hold is committed
     * @param done runs on the lane when the manifest is durable
     */
    record Capture(List<String> folders, Supplier<byte[]> note, SideBySide.Work write, Runnable done) {}

    /**
     * Reads a checkpoint. {@link #unload} follows even if it fails. What is damaged in it, the state repairs by itself.
     *
     * @param scrubs whether to read all of it, because it is known to be damaged somewhere
     * @return fails with a {@link DamagedReplicaException} if the manifest is of no use
     */
    CompletableFuture<Void> load(Path directory, Manifest manifest, boolean scrubs);

    /**
     * Reads all of a checkpoint whose files came from another replica. Called in the background.
     *
     * @throws DamagedReplicaException if any of it is damaged
     */
    default void verify(Path directory, Manifest manifest) throws IOException {}

    /**
     * The manifest with which this replica's files go on from the checkpoint of another one: loading it finds out what they lack. Called in the
     * background.
     *
     * @param own null if it is damaged
     */
    default Manifest rebase(@Nullable Manifest own, Manifest other) {
        return other;
    }

    /** Whether the state is loaded, and lacks nothing of what it has applied or skipped. */
    default boolean isComplete() {
        return true;
    }

    /**
     * Whether the log may forget its entries up to a checkpoint. A replica that lacks them skips them, and gives up those that it has: a majority
     * must be able to do without.
     */
    default boolean mayForget(long index) {
        return true;
    }

    /** Applies committed blocks. */
    CompletableFuture<Void> apply(List<ByteBuffer> blocks);

    /** Everything is applied, and this server leads. The blocks that it proposes are not passed to {@link #apply} when they are confirmed. */
    void lead(LeaderTerm term);

    /**
     * This server leads no more.
     *
     * @return whether the state holds nothing but confirmed blocks; if not, it is loaded again
     */
    boolean depose();

    /** Begins a checkpoint; null if that is not possible at this moment. */
    @Nullable
    Capture capture();

    /** Forgets everything and closes the files. */
    CompletableFuture<Void> unload();
}
