package dev.natsbroker.spring.avro;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.support.converter.AvroCompatibility;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.SchemaRegistry;
import io.nats.client.api.StreamInfo;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.ConcurrentReferenceHashMap;
import org.springframework.util.ConcurrentReferenceHashMap.ReferenceType;

/**
 * Registers and finds schemas in a bucket, and remembers both. An absence is not remembered, so invented fingerprints take no memory. No lock
 * is held during a request. Thread-safe.
 */
public final class BucketSchemaRegistry implements SchemaRegistry {
    private static final Logger log = OneLineLogger.of(BucketSchemaRegistry.class);

    /** For this many intervals of {@link #restore}, a new bucket may still lack the schemas of running senders. */
    private static final int INTERVALS_TO_FILL = 3;

    /**
     * How the bucket is used.
     *
     * @param register false if schemas are only checked
     * @param create whether a sender creates a missing bucket
     * @param restoreInterval how often a sender checks that the bucket still has its schemas
     */
    public record Settings(
            String bucket,
            AvroCompatibility compatibility,
            boolean register,
            boolean create,
            Duration restoreInterval) {}

    private final NatsConnectionFactory connections;
    private final Settings settings;
    private final SchemaBucket bucket;
    private final Registrar registrar;
    private final Map<Long, Schema> found = new ConcurrentHashMap<>();

    /** What this application sends, by the id of its version. A forwarded schema has only its fingerprint. */
    private final Map<String, Schema> registered = new ConcurrentHashMap<>();

    /** The keys of schemas in {@link #registered}. By instance, because {@code Schema.equals} ignores aliases and the defaults of enums. */
    private final Map<Schema, String> ids = new ConcurrentReferenceHashMap<>(16, ReferenceType.WEAK) {
        @Override
        protected int getHash(@Nullable Object schema) {
            return System.identityHashCode(schema);
        }
    };

    /** Those of {@link #found} that have come from the bucket. */
    private final Map<Long, Schema> fetched = new ConcurrentHashMap<>();

    /** The schemas of receivers that have started without having passed their check. */
    private final Set<Schema> unconfirmed = ConcurrentHashMap.newKeySet();

    /** The fingerprints of local schemas that are used without the bucket's version of them. */
    private final Set<Long> unchecked = ConcurrentHashMap.newKeySet();

    /** The state of the bucket before {@link #restore} last found all schemas in it. */
    private volatile List<?> verified = List.of();

    /** Creates a registry, without a request. */
    public BucketSchemaRegistry(NatsConnectionFactory connections, Settings settings) {
        this.connections = connections;
        this.settings = settings;
        this.bucket = new SchemaBucket(connections, settings.bucket());
        this.registrar = new Registrar(
                bucket, new CompatibilityRules(settings.compatibility(), bucket.toString()), settings.register());
    }

    NatsClock clock() {
        return connections.getClock();
    }

    Duration restoreInterval() {
        return settings.restoreInterval();
    }

    @Override
    public void register(Schema schema) {
        String id = idOf(schema);
        if (!registered.containsKey(id)) {
            ask("Schema " + schema.getFullName() + " cannot be registered", () -> {
                openToSend();
                registrar.register(schema, isForwarded(schema));
            });
            found.putIfAbsent(SchemaNormalization.parsingFingerprint64(schema), schema);
            registered.put(id, schema);
        }
    }

    private String idOf(Schema schema) {
        String id = ids.get(schema);
        if (id == null) {
            id = isForwarded(schema) ? SchemaBucket.keyOf(schema) : VersionIds.of(schema);
            ids.put(schema, id);
        }
        return id;
    }

    @SuppressWarnings("ReferenceEquality") // an equal schema may be the application's own
    private boolean isForwarded(Schema schema) {
        return fetched.get(SchemaNormalization.parsingFingerprint64(schema)) == schema;
    }

    /** The versions of all records in the bucket, by full name, the oldest first. */
    public Map<String, List<SchemaVersion>> versions() {
        Map<String, List<SchemaVersion>> all = new TreeMap<>();
        ifBucketExists(() -> bucket.records()
                .forEach(record -> all.put(record, registrar.historyOf(record).all())));
        return all;
    }

    /**
     * Retires a version. A sender that still uses it registers it again, as a new version.
     *
     * @throws IllegalArgumentException if the record has no such version, or this application only checks schemas
     */
    public void retire(String record, String id) {
        try {
            registrar.retire(record, id);
        } catch (BucketNotFoundException missing) {
            throw new IllegalArgumentException("There is no " + bucket + ", and so no version to retire", missing);
        }
        registered.remove(id);
        log.info("Version {} of {} in {} is retired", id, record, bucket);
    }

    private StreamInfo openToSend() {
        StreamInfo info;
        try {
            info = bucket.info();
        } catch (BucketNotFoundException missing) {
            if (!settings.register() || !settings.create()) {
                throw new NatsException(
                        "There is no " + bucket + ", and this application does not create it, because of"
                                + " nats.avro.register or nats.jetstream.provision",
                        missing);
            }
            if (!registered.isEmpty()) {
                log.warn("The {} was deleted and is created again; older versions of records are lost", bucket);
            }
            bucket.create();
            info = bucket.info();
        }
        bucket.requireLasting(info.getConfiguration());
        return info;
    }

    /** Fails if the bucket can lose schemas. It opens no connection that the application does not need. */
    void checkBucket() {
        if (!connections.isUnused()) {
            ifBucketExists(() -> bucket.requireLasting(bucket.info().getConfiguration()));
        }
    }

    /** Returns the check of a receiver's class. Until that has passed, messages wait if the class cannot read their version. */
    Runnable checkOf(SpecificRecord receiver) {
        Schema reader = SpecificData.getForClass(receiver.getClass()).getSchema(receiver.getClass());
        unconfirmed.add(reader);
        return () -> {
            ifBucketExists(() -> registrar.checkReader(receiver.getSchema()));
            unconfirmed.remove(reader);
        };
    }

    /** A receiver can be deployed before the sender that creates the bucket. */
    private void ifBucketExists(Runnable requests) {
        ask("Schemas cannot be read", () -> {
            try {
                requests.run();
            } catch (BucketNotFoundException missing) {
                log.info("There is no {} yet; the first sender creates it", bucket);
            }
        });
    }

    private static void ask(String failure, Runnable requests) {
        try {
            requests.run();
        } catch (NatsException e) {
            throw JetStreamFailures.isTemporary(e) || e instanceof BucketNotFoundException
                    ? new SchemaUnavailableException(failure + " now: " + e.getMessage(), e)
                    : e;
        }
    }

    /** Registers this sender's schemas again if the bucket has changed: it may have been purged, deleted or restored from an old backup. */
    void restore() {
        if (!registered.isEmpty()) {
            ask("Schemas cannot be checked", () -> {
                StreamInfo info = openToSend();
                List<?> state = List.of(
                        info.getCreateTime(),
                        info.getStreamState().getLastSequence(),
                        info.getStreamState().getMsgCount());
                if (!state.equals(verified)) {
                    registered.forEach(this::registerAgain);
                    verified = state;
                }
            });
        }
    }

    /** Only a send brings a retired version back. */
    private void registerAgain(String id, Schema schema) {
        try {
            if (registrar.isRetired(schema)) {
                registered.remove(id);
            } else {
                registrar.register(schema, isForwarded(schema));
            }
        } catch (PayloadConversionException refused) {
            registered.remove(id);
            log.error("{} is no longer sent, because the bucket has changed", schema.getFullName(), refused);
        }
    }

    @Override
    public @Nullable Schema findWriter(long fingerprint, @Nullable Schema local, @Nullable Schema reader) {
        Schema writer = local == null ? find(fingerprint) : findOr(fingerprint, local);
        if (writer != null && reader != null) {
            if (unconfirmed.contains(reader) && SchemaCompatibility.schemaNameEquals(reader, writer)) {
                waitUnlessReadable(reader, writer);
            }
            registrar.rules().requireSameLogicalTypes(reader, writer);
        }
        return writer;
    }

    /** Such a receiver would not have started if the bucket had answered, so it must not give the message up. */
    private void waitUnlessReadable(Schema reader, Schema writer) {
        try {
            registrar.rules().checkReader(reader, List.of(new SchemaVersion(VersionIds.of(writer), writer, false)));
        } catch (PayloadConversionException refused) {
            throw new SchemaUnavailableException(String.valueOf(refused.getMessage()), null);
        }
    }

    private @Nullable Schema find(long fingerprint) {
        try {
            Schema schema = lookUp(fingerprint);
            if (schema == null) {
                requireFilled();
            }
            return schema;
        } catch (NatsException e) {
            throw new SchemaUnavailableException(
                    "Schema " + SchemaBucket.keyOf(fingerprint) + " cannot be looked up now: "
                            + (e instanceof BucketNotFoundException ? "there is no " + bucket : e.getMessage()),
                    e);
        }
    }

    /** The bucket is asked all the same, because only it has the writer's logical types. */
    private Schema findOr(long fingerprint, Schema local) {
        try {
            Schema stored = connections.getConnectionIfPresent() == null ? found.get(fingerprint) : lookUp(fingerprint);
            if (stored != null) {
                return stored;
            }
        } catch (NatsException e) {
            log.debug("{} is read with the application's own schema", local.getFullName(), e);
        }
        unchecked.add(fingerprint);
        return local;
    }

    /** Asks again for the schemas that {@link #findOr} has not got. */
    void findUnchecked() {
        ask("Schemas cannot be looked up", () -> unchecked.removeIf(fingerprint -> lookUp(fingerprint) != null));
    }

    @Override
    public boolean hasFound(long fingerprint) {
        return found.containsKey(fingerprint);
    }

    private @Nullable Schema lookUp(long fingerprint) {
        Schema schema = found.get(fingerprint);
        if (schema == null) {
            schema = bucket.schemaIn(bucket.get(SchemaBucket.keyOf(fingerprint)));
            if (schema != null) {
                schema = Objects.requireNonNullElse(fetched.putIfAbsent(fingerprint, schema), schema);
                found.put(fingerprint, schema);
            }
        }
        return schema;
    }

    /** Both times are the server's. */
    private void requireFilled() {
        StreamInfo info = bucket.info();
        ZonedDateTime now = info.getTimestamp();
        Duration needed = settings.restoreInterval().multipliedBy(INTERVALS_TO_FILL);
        if (now != null && now.isBefore(info.getCreateTime().plus(needed))) {
            throw new NatsException(bucket + " lacks it, but is so new that its sender may not have noticed yet");
        }
    }
}
