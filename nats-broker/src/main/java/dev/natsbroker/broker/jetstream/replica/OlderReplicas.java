package dev.natsbroker.broker.jetstream.replica;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The dealings of a replica with those of release 0.2.0, which exchange whole files. Called on the replica's lane, except where noted. */
public interface OlderReplicas {
    /**
     * Begins to answer their calls. Called in the background.
     *
     * @param completeCheckpoint a checkpoint at or after an index whose files lack nothing and are not changing; null if there is none now
     * @param onDamage gets what a replica has found in the files that it copied
     */
    void open(LongFunction<@Nullable Manifest> completeCheckpoint, Consumer<String> onDamage);

    /** Whether the replica on a server is one of them. */
    boolean includes(String server);

    /** Copies the files of a checkpoint at or after {@code index} from such a server. */
    CompletableFuture<Manifest.Replacement> fetch(String server, long index);

    /** Whether one of them is copying the files, which have to stay as they are. */
    boolean areCopying();

    /** The files are about to change. */
    void withdraw();

    /** Whether that release has left damage in this replica's files; returns true only once. Blocks on disk I/O. */
    boolean takeDamageMark() throws IOException;

    /** Removes what an interrupted copy has left. Blocks on disk I/O. */
    void removeLeftovers() throws IOException;

    /** Stops answering, and cancels any copy soon. */
    void close();
}
