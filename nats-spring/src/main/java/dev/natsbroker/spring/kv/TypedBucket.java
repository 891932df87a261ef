package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.WatchPace;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.support.converter.DeclaredValue;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueOperation;
import io.nats.client.api.KeyValueStatus;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** A bucket whose values go through the converters. Immutable. */
final class TypedBucket<T> implements AsyncKeyValueBucket<T>, TaggingBucket<T> {
    private static final Pattern LAST_SEQUENCE = Pattern.compile("wrong last sequence: (\\d+)");
    private static final byte[] EMPTY = {};

    private final KeyValueTemplate template;
    private final String name;
    private final Type type;
    private final @Nullable Headers tags;

    TypedBucket(KeyValueTemplate template, String name, Type type) {
        this(template, name, type, null);
    }

    private TypedBucket(KeyValueTemplate template, String name, Type type, @Nullable Headers tags) {
        this.tags = tags;
        this.template = template;
        this.name = name;
        this.type = type;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public @Nullable T get(String key) {
        BucketEntry<T> entry = getEntry(key);
        return entry == null ? null : entry.value();
    }

    @Override
    public @Nullable BucketEntry<T> getEntry(String key) {
        requireKey(key);
        KeyValueEntry entry = template.<@Nullable KeyValueEntry>read(
                name,
                "get key '" + key + "'",
                bucket -> bucket.reads().read(() -> bucket.keyValue().get(key)));
        return entry == null ? null : decode(entry, false);
    }

    @Override
    public @Nullable BucketEntry<T> getEntry(String key, long revision) {
        requireKey(key);
        KeyValueEntry entry = template.<@Nullable KeyValueEntry>read(
                name,
                "get key '" + key + "' at revision " + revision,
                bucket -> bucket.reads().read(() -> bucket.keyValue().get(key, revision)));
        return entry == null ? null : decode(entry, false);
    }

    @Override
    public KeyValueBucket<T> withTag(String header, String tag) {
        return new TypedBucket<>(template, name, type, new Headers().put(header, tag));
    }

    @Override
    public @Nullable Tagged<T> getTagged(String key, String header) {
        requireKey(key);
        KeyValueEntry entry = template.<@Nullable KeyValueEntry>read(
                name, "get key '" + key + "'", bucket -> bucket.reads().read(() -> bucket.getWithHeaders(key)));
        return entry instanceof EntryWithHeaders found && found.getOperation() == KeyValueOperation.PUT
                ? new Tagged<>(decodeValue(found), found.getRevision(), found.header(header))
                : null;
    }

    @Override
    public NatsConnectionFactory connections() {
        return template.connections();
    }

    @Override
    public CompletableFuture<Supplier<@Nullable BucketEntry<T>>> tryGetEntry(String key, Executor sender) {
        requireKey(key);
        OpenBucket bucket = template.ifOpen(name);
        if (bucket == null) {
            return CompletableFuture.failedFuture(new NatsException("Bucket '" + name + "' is not open"));
        }
        CompletableFuture<@Nullable KeyValueEntry> read = bucket.reads().request(() -> bucket.requestLast(key), sender);
        CompletableFuture<Supplier<@Nullable BucketEntry<T>>> decoder = read.thenApply(this::decoderOf);
        decoder.whenComplete((result, failure) -> read.cancel(false));
        return decoder;
    }

    private Supplier<@Nullable BucketEntry<T>> decoderOf(@Nullable KeyValueEntry entry) {
        return () -> entry == null || entry.getOperation() != KeyValueOperation.PUT ? null : decode(entry, false);
    }

    @Override
    public long put(String key, T value) {
        byte[] payload = encode(key, value);
        return template.call(
                name,
                "put key '" + key + "'",
                bucket -> bucket.write(key, tags, payload, OpenBucket.ANY_REVISION, null));
    }

    @Override
    public long put(String key, T value, Duration timeToLive) {
        byte[] payload = encode(key, value);
        return template.call(name, "put key '" + key + "'", bucket -> {
            bucket.requireNoHistory(key);
            return bucket.write(key, tags, payload, OpenBucket.ANY_REVISION, timeToLive);
        });
    }

    @Override
    public long create(String key, T value) {
        return createFor(key, value, null);
    }

    @Override
    public long create(String key, T value, Duration timeToLive) {
        return createFor(key, value, timeToLive);
    }

    private long createFor(String key, T value, @Nullable Duration timeToLive) {
        byte[] payload = encode(key, value);
        try {
            return template.call(
                    name, "create key '" + key + "'", bucket -> bucket.create(key, tags, payload, timeToLive));
        } catch (JetStreamException e) {
            throw isWrongSequence(e) ? new KeyExistsException(name, key, e) : e;
        }
    }

    @Override
    public long update(String key, T value, long revision) {
        byte[] payload = encode(key, value);
        return expecting(
                key,
                revision,
                () -> template.call(
                        name, "update key '" + key + "'", bucket -> bucket.write(key, tags, payload, revision, null)));
    }

    @Override
    public long update(String key, T value, long revision, Duration timeToLive) {
        byte[] payload = encode(key, value);
        return expecting(
                key,
                revision,
                () -> template.call(name, "update key '" + key + "'", bucket -> {
                    bucket.requireNoHistory(key);
                    return bucket.write(key, tags, payload, revision, timeToLive);
                }));
    }

    @Override
    public @Nullable T update(String key, Function<@Nullable T, @Nullable T> function) {
        requireKey(key);
        return new CompareAndSet<>(this, template.updateBackOff(), null).update(key, function);
    }

    @Override
    public @Nullable T update(String key, Function<@Nullable T, @Nullable T> function, Duration timeToLive) {
        requireKey(key);
        return new CompareAndSet<>(this, template.updateBackOff(), timeToLive).update(key, function);
    }

    @Override
    public void delete(String key) {
        requireKey(key);
        template.<@Nullable Void>call(name, "delete key '" + key + "'", bucket -> {
            bucket.keyValue().delete(key);
            return null;
        });
    }

    @Override
    public void delete(String key, long revision) {
        requireKey(key);
        this.<@Nullable Void>expecting(
                key,
                revision,
                () -> template.call(name, "delete key '" + key + "'", bucket -> {
                    bucket.keyValue().delete(key, revision);
                    return null;
                }));
    }

    @Override
    public void purge(String key) {
        requireKey(key);
        template.<@Nullable Void>call(name, "purge key '" + key + "'", bucket -> {
            bucket.keyValue().purge(key);
            return null;
        });
    }

    @Override
    public void purge(String key, Duration timeToLive) {
        requireKey(key);
        template.<@Nullable Void>call(name, "purge key '" + key + "'", bucket -> {
            bucket.keyValue().purge(key, bucket.messageTtl(key, timeToLive));
            return null;
        });
    }

    @Override
    public void purge(String key, long revision, Duration timeToLive) {
        requireKey(key);
        this.<@Nullable Void>expecting(
                key,
                revision,
                () -> template.call(name, "purge key '" + key + "'", bucket -> {
                    bucket.keyValue().purge(key, revision, bucket.messageTtl(key, timeToLive));
                    return null;
                }));
    }

    @Override
    public long removeAll(String filter) {
        KeyNames.requireFilter(name, filter);
        return template.call(name, "remove keys '" + filter + "'", bucket -> bucket.removeAll(filter));
    }

    @Override
    public List<String> keys(String... filters) {
        List<String> wanted = requireFilters(filters.length == 0 ? List.of(">") : Arrays.asList(filters));
        return template.call(name, "list keys " + wanted, bucket -> bucket.keys(wanted));
    }

    @Override
    public List<BucketEntry<T>> history(String key) {
        requireKey(key);
        List<KeyValueEntry> entries =
                template.call(name, "read the history of key '" + key + "'", bucket -> bucket.history(key));
        return entries.stream().map(entry -> decode(entry, false)).toList();
    }

    @Override
    public BucketWatch watch(BucketWatcher<T> watcher, KeyValueWatchOption... options) {
        return watch(List.of(">"), watcher, options);
    }

    @Override
    public BucketWatch watch(List<String> filters, BucketWatcher<T> watcher, KeyValueWatchOption... options) {
        return watch(null, filters, watcher, options);
    }

    @Override
    public BucketWatch watch(
            @Nullable WatchPace pace, List<String> filters, BucketWatcher<T> watcher, KeyValueWatchOption... options) {
        List<String> wanted = requireFilters(filters);
        List<KeyValueWatchOption> chosen = List.of(options);
        boolean metadataOnly = chosen.contains(KeyValueWatchOption.META_ONLY);
        KeyWatch<T> watch =
                new KeyWatch<>(template, name, wanted, chosen, watcher, entry -> decode(entry, metadataOnly));
        watch.start(pace);
        return watch;
    }

    @Override
    public KeyValueStatus status() {
        return template.call(
                name, "read the status", bucket -> bucket.keyValue().getStatus());
    }

    private void requireKey(String key) {
        KeyNames.requireKey(name, key);
    }

    private List<String> requireFilters(List<String> filters) {
        Assert.notEmpty(filters, "At least one key filter is needed; '>' stands for all keys");
        filters.forEach(filter -> KeyNames.requireFilter(name, filter));
        return List.copyOf(filters);
    }

    private byte[] encode(String key, T value) {
        requireKey(key);
        Assert.notNull(
                value, () -> "Value of key '" + key + "' in bucket '" + name + "' is null; delete(..) removes a key");
        return template.converters().writeWithoutHeaders(DeclaredValue.of(value, type));
    }

    private BucketEntry<T> decode(KeyValueEntry entry, boolean metadataOnly) {
        T value = entry.getOperation() == KeyValueOperation.PUT && !metadataOnly ? decodeValue(entry) : null;
        return new BucketEntry<>(
                name,
                entry.getKey(),
                value,
                entry.getRevision(),
                entry.getCreated().toInstant(),
                entry.getOperation());
    }

    private T decodeValue(KeyValueEntry entry) {
        byte[] payload = entry.getValue() == null ? EMPTY : entry.getValue();
        try {
            return template.converters().read(payload, null, type);
        } catch (PayloadConversionException e) {
            throw new UndecodableValueException(name, entry.getKey(), entry.getRevision(), type.getTypeName(), e);
        }
    }

    private interface Write<R extends @Nullable Object> {
        R run();
    }

    private <R extends @Nullable Object> R expecting(String key, long revision, Write<R> write) {
        Assert.isTrue(
                revision >= 0, () -> "Revision " + revision + " of key '" + key + "' is negative; 0 stands for none");
        try {
            return write.run();
        } catch (JetStreamException e) {
            throw isWrongSequence(e) ? new RevisionMismatchException(name, key, revision, actual(e), e) : e;
        }
    }

    private static boolean isWrongSequence(JetStreamException e) {
        return e.getErrorCode() == ErrorCodes.WRONG_LAST_SEQUENCE
                || e.getErrorCode() == ErrorCodes.WRONG_LAST_SEQUENCE_FOR_NOW;
    }

    private static long actual(JetStreamException e) {
        if (e.getCause() instanceof JetStreamApiException refusal) {
            Matcher matcher = LAST_SEQUENCE.matcher(refusal.getErrorDescription());
            return matcher.find() ? Long.parseLong(matcher.group(1)) : RevisionMismatchException.UNKNOWN;
        }
        return RevisionMismatchException.UNKNOWN;
    }
}
