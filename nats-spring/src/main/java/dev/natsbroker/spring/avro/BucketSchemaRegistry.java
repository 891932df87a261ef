package dev.natsbroker.spring.avro;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers and finds schemas in a bucket, and remembers both. An absence is not remembered, so invented fingerprints take no memory. No lock
 * is held during a request. Thread-safe.
 */
public final class BucketSchemaRegistry implements SchemaRegistry {
    private static final Logger log = LoggerFactory.getLogger(BucketSchemaRegistry.class);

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
    private final Set<Schema> registered = ConcurrentHashMap.newKeySet();
    private final Map<Long, Schema> found = new ConcurrentHashMap<>();

    /** The fingerprints of local schemas that are used without the bucket's version of them. */
    private final Set<Long> unchecked = ConcurrentHashMap.newKeySet();

    /** The state of the bucket before {@link #restore} last found all schemas in it. */
    private volatile List<?> verified = List.of();

    /** Creates a registry, without a request. */
    public BucketSchemaRegistry(NatsConnectionFactory connections, Settings settings) {
        this.connections = connections;
        this.settings = settings;
        this.bucket = new SchemaBucket(connections, settings.bucket());
        this.registrar = new Registrar(bucket, settings.compatibility(), settings.register());
    }

    NatsClock clock() {
        return connections.getClock();
    }

    Duration restoreInterval() {
        return settings.restoreInterval();
    }

    @Override
    public void register(Schema schema) {
        if (!registered.contains(schema)) {
            ask("Schema " + schema.getFullName() + " cannot be registered", () -> {
                openToSend();
                registrar.register(schema);
            });
            found.putIfAbsent(SchemaNormalization.parsingFingerprint64(schema), schema);
            registered.add(schema);
        }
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

    /** Checks the bucket, and the schemas of a receiver. A receiver can be deployed before the sender that creates the bucket. */
    void checkReaders(List<Schema> readers) {
        if (readers.isEmpty() && connections.isUnused()) {
            return;
        }
        ask("Schemas cannot be checked", () -> {
            try {
                bucket.requireLasting(bucket.info().getConfiguration());
                readers.forEach(registrar::checkReader);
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

    private void registerAgain(Schema schema) {
        try {
            registrar.register(schema);
        } catch (PayloadConversionException refused) {
            registered.remove(schema);
            log.error("{} is no longer sent, because the bucket has changed", schema.getFullName(), refused);
        }
    }

    @Override
    public @Nullable Schema findWriter(long fingerprint, @Nullable Schema local, @Nullable Schema reader) {
        Schema writer = local == null ? find(fingerprint) : findOr(fingerprint, local);
        if (writer != null && reader != null) {
            registrar.requireSameLogicalTypes(reader, writer);
        }
        return writer;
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
