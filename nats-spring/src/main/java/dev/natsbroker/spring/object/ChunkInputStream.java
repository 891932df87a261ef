package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.BucketBudget;
import dev.natsbroker.spring.bucket.BucketTarget;
import dev.natsbroker.spring.bucket.ByteTurns;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.ObjectInfo;
import io.nats.client.support.Digester;
import io.nats.client.support.NatsObjectStoreUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads an object's chunks on demand, prefetching a few, and verifies size and digest at the end (ADR-20). Not thread-safe. */
final class ChunkInputStream extends InputStream {
    private static final byte[] NONE = {};

    /** The default size of a chunk. Without direct gets, it arrives in Base64. */
    private static final long ONE_GET_MAX = 128 << 10;

    private final BucketTarget target;
    private final ObjectInfo info;
    private final Digester digester;
    private final Duration timeout;
    private volatile @Nullable ChunkPulls pulls;
    private byte[] chunk = NONE;
    private int position;
    private long chunksRead;
    private long bytesRead;
    private boolean checked;
    private volatile boolean closed;

    ChunkInputStream(BucketTarget target, ObjectInfo info) throws IOException {
        this.target = target;
        this.info = info;
        this.timeout = target.connection().getOptions().getConnectionTimeout();
        try {
            this.digester = new Digester();
            byte[] only = info.getChunks() == 1 && info.getSize() <= ONE_GET_MAX
                    ? target.<byte @Nullable []>call(action(), this::getOnlyChunk)
                    : null;
            if (only != null) {
                accept(only);
            } else if (info.getChunks() > 0) {
                pull(openAfter(0));
            }
        } catch (NatsException | NoSuchAlgorithmException e) {
            close();
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Needs no consumer. Null if the chunk is not found, as on a replica that is behind. */
    private byte @Nullable [] getOnlyChunk() throws IOException, InterruptedException {
        String subject = NatsObjectStoreUtil.toChunkPrefix(target.bucket()) + info.getNuid();
        ByteTurns.Turn turn =
                BucketBudget.of(target.connection()).reads().await(target.party(), info::getSize, timeout);
        try {
            byte[] data = target.connection()
                    .jetStreamManagement(target.options())
                    .getLastMessage(target.stream(), subject)
                    .getData();
            turn.end(true);
            return data;
        } catch (JetStreamApiException e) {
            return null;
        } finally {
            turn.end(false);
        }
    }

    private ChunkPulls openAfter(long sequence) {
        ChunkPulls opened =
                target.call(action(), () -> new ChunkPulls(target, info, info.getChunks() - chunksRead, sequence));
        pulls = opened;
        if (closed) {
            opened.close();
        }
        return opened;
    }

    private ChunkPulls pull(ChunkPulls open) {
        return target.call(action(), () -> {
            open.pull();
            return open;
        });
    }

    private String action() {
        return "read object '" + info.getObjectName() + "'";
    }

    @Override
    public int read() throws IOException {
        return fill() ? chunk[position++] & 0xff : -1;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, chunk.length - position);
        System.arraycopy(chunk, position, buffer, offset, count);
        position += count;
        return count;
    }

    @Override
    public int available() {
        return chunk.length - position;
    }

    /** Fetches the next chunk if the current one is exhausted; returns false at the end. */
    private boolean fill() throws IOException {
        if (closed) {
            throw new IOException("The stream of object '" + info.getObjectName() + "' is closed");
        }
        while (position == chunk.length) {
            if (chunksRead == info.getChunks()) {
                check();
                return false;
            }
            accept(next());
        }
        return true;
    }

    private void accept(byte[] next) {
        chunk = next;
        position = 0;
        chunksRead++;
        bytesRead += next.length;
        digester.update(next);
    }

    /** Tries once more with a new consumer, because the server removes the consumer of a reader that pauses. */
    private byte[] next() throws IOException {
        ChunkPulls open = Objects.requireNonNull(pulls);
        try {
            byte[] data = pull(open).next();
            if (data == null && !closed) {
                open.close();
                data = pull(openAfter(open.sequence())).next();
            }
            if (data == null) {
                throw late();
            }
            return data;
        } catch (NatsException e) {
            IOException failure = Thread.currentThread().isInterrupted()
                    ? new InterruptedIOException("Interrupted while reading a chunk")
                    : late();
            failure.addSuppressed(e);
            throw failure;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            InterruptedIOException interrupted = new InterruptedIOException("Interrupted while reading a chunk");
            interrupted.initCause(e);
            throw interrupted;
        }
    }

    private DamagedObjectException late() {
        return damaged("chunk " + (chunksRead + 1) + " of " + info.getChunks() + " did not come within " + timeout
                + " (the connection is " + target.connection().getStatus() + ")");
    }

    private void check() throws IOException {
        if (checked) {
            return;
        }
        if (bytesRead != info.getSize()) {
            throw damaged("it has " + bytesRead + " bytes instead of " + info.getSize());
        }
        String digest = info.getDigest();
        if (digest == null || !digester.matches(digest)) {
            throw damaged("its digest is not " + digest);
        }
        checked = true;
    }

    private DamagedObjectException damaged(String message) {
        return new DamagedObjectException(info.getBucket(), info.getObjectName(), message);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        ChunkPulls open = pulls;
        if (open != null) {
            open.close();
        }
    }
}
