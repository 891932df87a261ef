package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.BucketTarget;
import dev.natsbroker.spring.client.ErrorCodes;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.ObjectStore;
import io.nats.client.Options;
import io.nats.client.PurgeOptions;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.support.Digester;
import io.nats.client.support.NatsObjectStoreUtil;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.Assert;

/**
 * Stores an object chunk by chunk, and then its metadata (ADR-20). Thread-safe, so that it can be aborted at any moment.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ObjectUpload {
    public static final int CHUNK_BYTES = NatsObjectStoreUtil.DEFAULT_CHUNK_SIZE;

    private static final Logger log = OneLineLogger.of(ObjectUpload.class);

    private final ObjectStore store;
    private final BucketTarget target;
    private final String objectName;
    private final String action;
    private final String nuid = NUID.nextGlobal();
    private final JetStream jetStream;
    private final Digester digester;
    private final Object lock = new Object();
    private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(true);
    private long chunks;
    private long bytes;
    private boolean mayBeCommitted;
    private boolean isAborted;

    ObjectUpload(ObjectStore store, BucketTarget target, String objectName) {
        this.store = store;
        this.target = target;
        this.objectName = objectName;
        this.action = "put object '" + objectName + "'";
        this.jetStream = target.call(action, () -> target.connection().jetStream(target.options()));
        this.digester = target.call(action, Digester::new);
    }

    /** Sends the next chunk. Pass a failure of the result to {@link #explain}. */
    public CompletableFuture<?> write(byte[] chunk) {
        return locked(() -> {
            requireOpen();
            digester.update(chunk);
            chunks++;
            bytes += chunk.length;
            lastWrite = target.connection()
                    .requestWithTimeout(subjectOf(nuid), chunk, chunkTimeout())
                    .thenApply(ObjectUpload::readAck);
            return lastWrite.copy();
        });
    }

    /** The asynchronous publish of jnats would ignore a request timeout that was raised for a slow network. */
    private Duration chunkTimeout() {
        Options client = target.connection().getOptions();
        JetStreamOptions options = target.options();
        Duration configured = Objects.requireNonNullElse(
                options == null ? null : options.getRequestTimeout(), client.getConnectionTimeout());
        return Collections.max(List.of(configured, client.getRequestCleanupInterval()));
    }

    private static PublishAck readAck(Message response) {
        try {
            return new PublishAck(response);
        } catch (IOException | JetStreamApiException e) {
            throw new CompletionException(e);
        }
    }

    /** Throws what a blocking upload would throw for this failure of a chunk. Blocks. */
    public void explain(Throwable failure) {
        target.call(action, () -> {
            throw new IOException(
                    Objects.requireNonNullElse(failure.getMessage(), "no responders"),
                    NestedExceptionUtils.getMostSpecificCause(failure));
        });
    }

    public NatsException sourceFailed(Throwable failure) {
        return new NatsException(target.failure(action) + ": its source failed: " + failure.getMessage(), failure);
    }

    /** Makes the object visible, and removes the one that it replaces. Blocks. */
    public ObjectInfo commit() {
        return locked(() -> {
            requireOpen();
            ObjectInfo replaced = store.getInfo(objectName);
            ObjectInfo info = ObjectInfo.builder(target.bucket(), objectName)
                    .nuid(nuid)
                    .size(bytes)
                    .chunks(chunks)
                    .chunkSize(CHUNK_BYTES)
                    .digest(digester.getDigestEntry())
                    .build();
            String subject = NatsObjectStoreUtil.toMetaPrefix(target.bucket())
                    + NatsObjectStoreUtil.encodeForSubject(objectName);
            publishMetadata(subject, info);
            if (replaced != null) {
                purgeReplaced(String.valueOf(replaced.getNuid()));
            }
            return ObjectInfo.builder(info)
                    .modified(ZonedDateTime.now(ZoneOffset.UTC))
                    .build();
        });
    }

    private void publishMetadata(String subject, ObjectInfo info) throws IOException, JetStreamApiException {
        mayBeCommitted = true;
        try {
            jetStream.publish(subject, NatsObjectStoreUtil.getMetaHeaders(), info.serialize());
        } catch (JetStreamApiException e) {
            mayBeCommitted = e.getApiErrorCode() == ErrorCodes.CLUSTER_NOT_AVAILABLE || ErrorCodes.isStoreFailure(e);
            throw e;
        }
    }

    private void purgeReplaced(String replaced) {
        try {
            purge(replaced);
        } catch (IOException | JetStreamApiException e) {
            log.warn("Cannot remove the former content of object '{}'; purge '{}'", objectName, subjectOf(replaced), e);
        }
    }

    /** Removes the chunks, unless the metadata may have been stored. Blocks, and can be repeated. */
    public void abort() {
        locked(() -> {
            isAborted = true;
            lastWrite.handle((ack, failure) -> true).join(); // the purge could overtake the chunk
            return chunks == 0 || mayBeCommitted || purge(nuid);
        });
    }

    public void warnOfChunks(Throwable reason) {
        log.warn("Cannot remove the incomplete upload of object '{}'; purge '{}'", objectName, subjectOf(nuid), reason);
    }

    private boolean purge(String id) throws IOException, JetStreamApiException {
        return target.connection()
                .jetStreamManagement(target.options())
                .purgeStream(target.stream(), PurgeOptions.subject(subjectOf(id)))
                .isSuccess();
    }

    private String subjectOf(String id) {
        return NatsObjectStoreUtil.toChunkPrefix(target.bucket()) + id;
    }

    private void requireOpen() {
        Assert.state(!isAborted, "the upload was cancelled");
    }

    private <T> T locked(BucketTarget.Call<T> call) {
        synchronized (lock) {
            return target.call(action, call);
        }
    }
}
