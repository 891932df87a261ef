package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.BucketListing;
import dev.natsbroker.spring.bucket.BucketTarget;
import dev.natsbroker.spring.bucket.ValueSizes;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.client.LastMessages;
import dev.natsbroker.spring.core.LeaderWait;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.MessageTtl;
import io.nats.client.PublishOptions;
import io.nats.client.PurgeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueOperation;
import io.nats.client.api.Mirror;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsKeyValueUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A bucket that has been looked up on a connection. Immutable. */
final class OpenBucket {
    /** No expectation about the key's last revision. */
    static final long ANY_REVISION = -1;

    private static final String KIND = "key-value bucket";

    private static final Duration ELECTION_PATIENCE = Duration.ofSeconds(5);

    /** The client library has no exception type for a write without responders. */
    private static final String NOT_TAKEN = "Error Publishing: 503";

    private final BucketTarget target;
    private final Connection bound;
    private final KeyValue keyValue;
    private final JetStream jetStream;
    private final JetStreamManagement management;
    private final KeyValueConfiguration configuration;
    private final String writePrefix;
    private final ValueSizes sizes;
    private final ValueReads reads;

    private OpenBucket(BucketTarget target, KeyValueOptions options)
            throws IOException, JetStreamApiException, InterruptedException {
        this.target = target;
        this.bound = JetStreamApi.bind(target.connection(), target.options());
        this.keyValue = target.connection().keyValue(target.bucket(), options);
        this.jetStream = target.connection().jetStream(target.options());
        this.management = target.connection().jetStreamManagement(target.options());
        this.configuration = keyValue.getStatus().getConfiguration();
        this.writePrefix = writePrefix(target, configuration.getMirror());
        this.sizes = new ValueSizes(target.connection().getMaxPayload(), configuration.getBackingConfig());
        this.reads = new ValueReads(target.connection(), sizes, requestTimeout(), NatsClock.system()::nanoTime);
    }

    static OpenBucket open(Connection connection, String bucket, KeyValueOptions options) {
        BucketTarget target = target(connection, bucket, options);
        return target.call("open", () -> new OpenBucket(target, options));
    }

    static BucketTarget target(Connection connection, String bucket, KeyValueOptions options) {

        return new BucketTarget(
                KIND, bucket, NatsKeyValueUtil.toStreamName(bucket), connection, options.getJetStreamOptions());
    }

    BucketTarget target() {
        return target;
    }

    KeyValue keyValue() {
        return keyValue;
    }

    ValueSizes sizes() {
        return sizes;
    }

    ValueReads reads() {
        return reads;
    }

    Connection connection() {
        return target.connection();
    }

    /** The subject prefix for writes (ADR-8): a mirror's writes go to its origin, and writes to another domain go through its API prefix. */
    private static String writePrefix(BucketTarget target, @Nullable Mirror mirror) {
        if (mirror != null) {
            String own = NatsKeyValueUtil.toKeyPrefix(NatsKeyValueUtil.trimPrefix(mirror.getName()));
            return mirror.getExternal() == null ? own : mirror.getExternal().getApi() + "." + own;
        }
        String own = NatsKeyValueUtil.toKeyPrefix(target.bucket());
        JetStreamOptions options = target.options();
        return options == null || options.isDefaultPrefix() ? own : options.getPrefix() + own;
    }

    /**
     * Executes a call, retrying while its write finds no leader. A write that may have been stored is not retried: it could overwrite a later
     * one.
     */
    <R extends @Nullable Object> R call(String what, BucketTarget.Call<R> call) {
        return repeat(
                what, call, failure -> String.valueOf(failure.getMessage()).startsWith(NOT_TAKEN));
    }

    /** Executes a read-only call, retrying while a cluster does not respond. */
    <R extends @Nullable Object> R read(String what, BucketTarget.Call<R> call) {
        return repeat(what, call, failure -> connection().getStatus() == Connection.Status.CONNECTED);
    }

    private <R extends @Nullable Object> R repeat(
            String what, BucketTarget.Call<R> call, Predicate<IOException> isPassing) {
        LeaderWait wait = new LeaderWait(bound, patience(), 0);
        return target.call(what, () -> {
            while (true) {
                try {
                    return call.run();
                } catch (IOException e) {
                    if (!isPassing.test(e) || !wait.awaitRetry()) {
                        throw e;
                    }
                }
            }
        });
    }

    /** The retry timeout: at least the client library's request timeout. */
    private Duration patience() {
        Duration timeout = requestTimeout();
        return timeout.compareTo(ELECTION_PATIENCE) > 0 ? timeout : ELECTION_PATIENCE;
    }

    private Duration requestTimeout() {
        JetStreamOptions options = target.options();
        return Objects.requireNonNullElse(
                options == null ? null : options.getRequestTimeout(),
                connection().getOptions().getConnectionTimeout());
    }

    /** The mirror of a bucket in another domain keeps the subjects of its origin. */
    static String readPrefix(String bucket, @Nullable Mirror mirror) {
        return NatsKeyValueUtil.toKeyPrefix(
                mirror == null || mirror.getExternal() == null
                        ? bucket
                        : NatsKeyValueUtil.trimPrefix(mirror.getName()));
    }

    CompletableFuture<@Nullable KeyValueEntry> requestLast(String key) {
        if (connection().getStatus() != Connection.Status.CONNECTED) {
            return CompletableFuture.failedFuture(new NatsException("The connection was lost before the read's turn"));
        }
        String subject = readPrefix(target.bucket(), configuration.getMirror()) + key;
        return LastMessages.request(
                        connection(), target.options(), configuration.getBackingConfig(), subject, requestTimeout())
                .<@Nullable KeyValueEntry>thenApply(
                        last -> last.map(KeyValueEntry::new).orElse(null));
    }

    /** Reads the key's last entry, which may be a marker; null if it has none. */
    @Nullable
    EntryWithHeaders getWithHeaders(String key) throws IOException, JetStreamApiException {
        String subject = readPrefix(target.bucket(), configuration.getMirror()) + key;
        try {
            return new EntryWithHeaders(management.getLastMessage(target.stream(), subject));
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() != ErrorCodes.NO_MESSAGE) {
                throw e;
            }
            return null;
        }
    }

    /** Reads all entries of a key. */
    List<KeyValueEntry> history(String key) throws IOException, InterruptedException {
        ConsumerConfiguration selection =
                select(List.of(key)).deliverPolicy(DeliverPolicy.All).build();
        return BucketListing.read(target, selection, sizes, message -> {
            KeyValueEntry entry = new KeyValueEntry(message);
            sizes.returned(entry.getDataLen());
            return entry;
        });
    }

    /** Reads the keys that match and have a value. A {@link KeyValueEntry} would compile a regular expression for each. */
    List<String> keys(List<String> filters) throws IOException, InterruptedException {
        ConsumerConfiguration selection = select(filters)
                .headersOnly(true)
                .deliverPolicy(DeliverPolicy.LastPerSubject)
                .build();
        int keyStart = readPrefix(target.bucket(), configuration.getMirror()).length();
        List<Optional<String>> keys = BucketListing.read(
                target,
                selection,
                sizes,
                message -> NatsKeyValueUtil.getOperation(message.getHeaders()) == KeyValueOperation.PUT
                        ? Optional.of(message.getSubject().substring(keyStart))
                        : Optional.empty());
        return keys.stream().flatMap(Optional::stream).toList();
    }

    private ConsumerConfiguration.Builder select(List<String> filters) {
        String prefix = readPrefix(target.bucket(), configuration.getMirror());
        return ConsumerConfiguration.builder()
                .filterSubjects(filters.stream().map(filter -> prefix + filter).toList());
    }

    /** Writes a value unless the key has one. */
    long create(String key, @Nullable Headers headers, byte[] value, @Nullable Duration timeToLive)
            throws IOException, JetStreamApiException, InterruptedException {
        try {
            return write(key, headers, value, 0, timeToLive);
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() != ErrorCodes.WRONG_LAST_SEQUENCE) {
                throw e;
            }
            KeyValueEntry last = reads.read(() -> awaitLast(key));
            if (last != null && last.getOperation() == KeyValueOperation.PUT) {
                throw e;
            }
            return write(key, headers, value, last == null ? 0 : last.getRevision(), timeToLive);
        }
    }

    /** Unlike the client library's get, this returns the marker of a deletion. */
    private @Nullable KeyValueEntry awaitLast(String key) throws IOException {
        try {
            return requestLast(key).get();
        } catch (ExecutionException e) {
            throw new IOException("No response with the key's last entry", e.getCause());
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    /** Writes a value; the client library has no update with a time to live. */
    long write(
            String key, @Nullable Headers headers, byte[] value, long expectedRevision, @Nullable Duration timeToLive)
            throws IOException, JetStreamApiException {
        requireSize(key, value.length + (headers == null ? 0 : headers.serializedLength()));
        sizes.written(value.length);
        PublishOptions.Builder options = PublishOptions.builder().streamTimeout(requestTimeout());
        if (expectedRevision != ANY_REVISION) {
            options.expectedLastSubjectSequence(expectedRevision);
        }
        if (timeToLive != null) {
            options.messageTtl(messageTtl(key, timeToLive));
        }
        return jetStream
                .publish(writePrefix + key, headers, value, options.build())
                .getSeqno();
    }

    long removeAll(String filter) throws IOException, JetStreamApiException {
        String subject = NatsKeyValueUtil.toKeyPrefix(target.bucket()) + filter;
        return connection()
                .jetStreamManagement(target.options())
                .purgeStream(target.stream(), PurgeOptions.subject(subject))
                .getPurged();
    }

    private void requireSize(String key, int size) {
        long limit = connection().getMaxPayload();
        if (limit > 0 && size > limit) {
            throw new PayloadTooLargeException(target.failure("write key '" + key + "'") + ": the value", size, limit);
        }
    }

    /** In a bucket with history, the previous value would reappear when this one expires. */
    void requireNoHistory(String key) {
        if (configuration.getMaxHistoryPerKey() != 1) {
            throw new NatsException(target.failure("write key '" + key + "' with a time to live") + ": it keeps "
                    + configuration.getMaxHistoryPerKey()
                    + " values per key and the older ones would come back when this"
                    + " one expires; use a bucket with a history of 1, or create(..) with a time to live");
        }
    }

    MessageTtl messageTtl(String key, Duration timeToLive) {
        if (timeToLive.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new NatsException(target.failure("write key '" + key + "' with a time to live of " + timeToLive)
                    + ": at least PT1S is allowed");
        }
        if (!configuration.getBackingConfig().getAllowMessageTtl()) {
            throw new NatsException(target.failure("write key '" + key + "' with a time to live")
                    + ": the bucket does not allow it; create it with KeyValueConfiguration.builder().limitMarker(..)"
                    + " (server 2.11 or newer)");
        }
        long seconds = timeToLive.plusSeconds(1).minusNanos(1).toSeconds();
        return MessageTtl.seconds((int) Math.min(seconds, Integer.MAX_VALUE));
    }
}
