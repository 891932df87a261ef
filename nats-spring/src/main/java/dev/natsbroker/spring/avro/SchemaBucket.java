package dev.natsbroker.spring.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.ApiResponse;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.NatsKeyValueUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a schema bucket. Other languages and the console read them, so their format stays:
 *
 * <pre>
 * 8f5c393f1ad57572           a schema as JSON; the key is bytes 2 to 9 of a payload in hex, which are its fingerprint
 * versions.shop.Order        the fingerprints of that record's active versions, one in each line, the oldest first
 * 8f5c393f1ad57572-0c41e7b2  the schema of the version with this id
 * history.shop.Order         the ids of that record's versions in the same way, each perhaps followed by " retired"
 * </pre>
 *
 * Reads go to the stream's leader. A direct get may be answered by a replica that lacks an entry yet. Thread-safe.
 */
final class SchemaBucket {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE_AFTER_SILENCE = Duration.ofSeconds(1);
    private static final Pattern NOT_IN_KEYS = Pattern.compile("[^A-Za-z0-9_.]");
    private static final Pattern FINGERPRINT = Pattern.compile("[0-9a-f]{16}");

    /**
     * The value of a key.
     *
     * @param text empty if the key is absent or deleted
     * @param revision what a write has to expect
     */
    record Entry(String key, String text, long revision) {
        List<String> lines() {
            return text.lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
        }
    }

    private final NatsConnectionFactory connections;
    private final String name;
    private final String stream;
    private final KeyValueTemplate template;
    private final KeyValueBucket<String> values;

    /** Until this time of the clock, requests fail at once, so that not each message of a batch waits for its own timeout. */
    private volatile long silentUntil;

    SchemaBucket(NatsConnectionFactory connections, String name) {
        this.connections = connections;
        this.name = name;
        this.silentUntil = connections.getClock().nanoTime();
        this.stream = NatsKeyValueUtil.toStreamName(name);
        this.template = new KeyValueTemplate(connections, new PayloadConverters());
        this.values = template.bucket(name, String.class);
    }

    static String keyOf(long fingerprint) {
        return HexFormat.of().toHexDigits(Long.reverseBytes(fingerprint));
    }

    static String keyOf(Schema schema) {
        return keyOf(SchemaNormalization.parsingFingerprint64(schema));
    }

    Entry fingerprintsOf(String record) {
        return get("versions." + escape(record));
    }

    Entry historyOf(String record) {
        return get("history." + escape(record));
    }

    private static String escape(String record) {
        return NOT_IN_KEYS
                .matcher(record)
                .replaceAll(
                        found -> "=" + HexFormat.of().formatHex(found.group().getBytes(UTF_8)));
    }

    /** The full names of all records. Unlike a listing of keys, this needs no permission to create a consumer. */
    List<String> records() {
        String prefix = NatsKeyValueUtil.toKeyPrefix(name);
        StreamInfo info = ask("STREAM.INFO.", "{\"subjects_filter\":\"" + prefix + "*\"}", StreamInfo::new);
        return info.getStreamState().getSubjects().stream()
                .map(subject -> subject.getName().substring(prefix.length()))
                .filter(FINGERPRINT.asMatchPredicate())
                .flatMap(key -> Stream.ofNullable(schemaIn(get(key))))
                .map(Schema::getFullName)
                .distinct()
                .toList();
    }

    Entry get(String key) {
        String request = "{\"last_by_subj\":\"" + NatsKeyValueUtil.toKeyPrefix(name) + key + "\"}";
        MessageInfo last = ask("STREAM.MSG.GET.", request, response -> new MessageInfo(response, stream, false));
        byte[] value = last.getData();
        return last.hasError()
                ? new Entry(key, "", 0)
                : new Entry(key, value == null ? "" : new String(value, UTF_8), last.getSeq());
    }

    /** Returns null for an absent key. */
    @Nullable
    Schema schemaIn(Entry entry) {
        if (entry.text().isEmpty()) {
            return null;
        }
        String damaged = "Key '" + entry.key() + "' of " + this + " is damaged; restore or delete it: ";
        Schema schema;
        try {
            // A sender can build a schema with names or defaults that a strict parser refuses.
            schema = new Schema.Parser(NameValidator.NO_VALIDATION)
                    .setValidateDefaults(false)
                    .parse(entry.text());
        } catch (RuntimeException e) {
            throw new NatsException(damaged + e.getMessage(), e);
        }
        if (!keyOf(schema).equals(VersionIds.fingerprintIn(entry.key()))) {
            throw new NatsException(damaged + "its schema has the fingerprint " + keyOf(schema));
        }
        return schema;
    }

    /** @throws dev.natsbroker.spring.kv.RevisionMismatchException if the key has changed since it was read */
    void replace(Entry read, String text) {
        values.update(read.key(), text, read.revision());
    }

    void create() {
        template.createWithDefaultReplicas(KeyValueConfiguration.builder(name).build());
    }

    StreamInfo info() {
        return ask("STREAM.INFO.", "", StreamInfo::new);
    }

    /** @throws NatsException if the bucket can lose a schema, or lack one that has been registered */
    void requireLasting(StreamConfiguration config) {
        String flaw = flawOf(config);
        if (flaw != null) {
            throw new NatsException("The " + this + " " + flaw + ", but a message cannot be read without its schema."
                    + " Use a bucket in file storage that keeps all keys");
        }
    }

    private static @Nullable String flawOf(StreamConfiguration config) {
        if (!config.getMaxAge().isZero()) {
            return "has a time to live of " + config.getMaxAge();
        }
        if (config.getStorageType() == StorageType.Memory) {
            return "is stored in memory";
        }
        if (config.getDiscardPolicy() != DiscardPolicy.New || config.getRetentionPolicy() != RetentionPolicy.Limits) {
            return "discards old entries";
        }
        return config.getMirror() == null ? null : "is a mirror, which can lag";
    }

    /** The only error that is returned is that there is no such message. */
    private <R extends ApiResponse<R>> R ask(String api, String request, Function<Message, R> parser) {
        R response = parser.apply(request(connections.getJetStreamOptions().getPrefix() + api + stream, request));
        if (!response.hasError() || response.getApiErrorCode() == ErrorCodes.NO_MESSAGE) {
            return response;
        }
        JetStreamApiException refusal = new JetStreamApiException(Objects.requireNonNull(response.getErrorObject()));
        throw response.getApiErrorCode() == ErrorCodes.STREAM_NOT_FOUND
                ? new BucketNotFoundException("schema bucket", name, refusal)
                : JetStreamFailures.refused("A request to " + this, refusal);
    }

    private Message request(String subject, String request) {
        Connection connection = connections.getConnection();
        String reason = "check that JetStream is available, and that the user may publish to " + subject;
        try {
            if (connection.getStatus() != Connection.Status.CONNECTED) {
                reason = "the server is not reachable";
            } else if (connections.getClock().hasPassed(silentUntil)) {
                Message response = connection.request(subject, request.getBytes(UTF_8), TIMEOUT);
                if (response != null && !response.isStatusMessage()) {
                    return response;
                }
                silentUntil = connections.getClock().deadlineAfter(PAUSE_AFTER_SILENCE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsConnectionException("Interrupted while waiting for " + this, e);
        } catch (IllegalStateException closing) {
            reason = String.valueOf(closing.getMessage());
        }
        throw JetStreamFailures.unanswered("A request to " + this, connection, new IOException(reason));
    }

    @Override
    public String toString() {
        return "schema bucket '" + name + "'";
    }
}
