package dev.natsbroker.spring.session;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.bucket.InvalidNameException;
import dev.natsbroker.spring.bucket.KeyTokens;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.serializer.support.SerializationDelegate;
import org.springframework.session.MapSession;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.util.ClassUtils;

/**
 * A session repository backed by a key-value bucket that all instances of an application share. An entry expires after its session's maximum
 * inactive interval. Attributes use Java serialization, so everyone with write access to the bucket must be trusted. Thread-safe.
 *
 * @since 0.2.0
 */
public final class NatsSessionRepository implements SessionRepository<NatsSession> {
    /** Name of the default bucket. */
    public static final String DEFAULT_BUCKET = "sessions";

    private static final Logger log = OneLineLogger.of(NatsSessionRepository.class);
    private static final Duration MARKER = Duration.ofSeconds(10);

    private final KeyValueOperations keyValue;
    private final KeyValueBucket<byte[]> bucket;
    private final String prefix;
    private final Duration timeout;
    private final SerializationDelegate serialization =
            new SerializationDelegate(Objects.requireNonNull(ClassUtils.getDefaultClassLoader()));

    /**
     * Creates a repository for the given bucket, whose sessions are valid in every application that names it.
     *
     * @param bucketName the bucket, which is created with the first session if missing; an existing bucket needs a history of 1 and a limit
     *     marker
     * @param timeout the maximum inactive interval of new sessions; zero or negative for no expiration
     */
    public NatsSessionRepository(KeyValueOperations keyValue, String bucketName, Duration timeout) {
        this(keyValue, bucketName, "", timeout);
    }

    private NatsSessionRepository(KeyValueOperations keyValue, String bucketName, String prefix, Duration timeout) {
        this.keyValue = keyValue;
        this.bucket = keyValue.bucket(bucketName, byte[].class);
        this.prefix = prefix;
        this.timeout = timeout;
    }

    /** Creates a repository in the default bucket, whose sessions are valid only in the application with that name. */
    public static NatsSessionRepository ofApplication(KeyValueOperations keyValue, String name, Duration timeout) {
        return new NatsSessionRepository(keyValue, DEFAULT_BUCKET, KeyTokens.prefixOf(name), timeout);
    }

    @Override
    public NatsSession createSession() {
        MapSession content = new MapSession();
        // Zero would expire the session immediately.
        content.setMaxInactiveInterval(timeout.isZero() ? Duration.ofSeconds(-1) : timeout);
        return new NatsSession(content, null);
    }

    /** Saves the session's changes. A session that was deleted concurrently stays deleted. */
    @Override
    public void save(NatsSession session) {
        String storedId = session.storedId();
        if (storedId == null) {
            put(session.content());
        } else if (!storedId.equals(session.getId())) {
            rename(storedId, session);
        } else {
            update(storedId, session);
        }
        session.stored();
    }

    private void put(MapSession content) {
        byte[] bytes = write(content);
        Duration limit = timeToLive(content);
        String key = prefix + content.getId();
        inBucket(() -> limit == null ? bucket.put(key, bytes) : bucket.put(key, bytes, limit));
    }

    /** The old entry is deleted only if unchanged; concurrent changes to it are applied to the new entry. */
    private void rename(String storedId, NatsSession session) {
        boolean isCopied = false;
        for (Stored stored = find(storedId); stored != null; stored = find(storedId)) {
            stored.content().setId(session.getId());
            put(session.changesIn(stored.content()));
            isCopied = true;
            if (deleteIfUnchanged(storedId, stored)) {
                return;
            }
        }
        if (isCopied) {
            deleteById(session.getId());
        }
    }

    /** The time to live is fixed before the entry is read, so a concurrent change of the interval requires another round. */
    private void update(String id, NatsSession session) {
        Duration limit = timeToLive(session.content());
        while (true) {
            try {
                update(id, session, limit);
                return;
            } catch (OtherTimeToLive e) {
                limit = e.limit;
            }
        }
    }

    private void update(String id, NatsSession session, @Nullable Duration limit) {
        try {
            if (limit == null) {
                bucket.update(prefix + id, stored -> merged(stored, session, null));
            } else {
                bucket.update(prefix + id, stored -> merged(stored, session, limit), limit);
            }
        } catch (BucketNotFoundException e) {
            log.debug("Session is not saved: the bucket is gone, and all sessions with it", e);
        }
    }

    private byte @Nullable [] merged(byte @Nullable [] stored, NatsSession session, @Nullable Duration limit) {
        MapSession content = stored == null ? null : read(stored);
        if (content == null) {
            return null;
        }
        MapSession merged = session.changesIn(content);
        Duration needed = timeToLive(merged);
        if (!Objects.equals(needed, limit)) {
            throw new OtherTimeToLive(needed);
        }
        return write(merged);
    }

    @Override
    public @Nullable NatsSession findById(String id) {
        for (Stored stored = find(id); stored != null; stored = find(id)) {
            if (!stored.content().isExpired()) {
                return new NatsSession(stored.content(), id);
            }
            // A concurrent request may have just extended the session.
            if (deleteIfUnchanged(id, stored)) {
                break;
            }
        }
        return null;
    }

    private @Nullable Stored find(String id) {
        try {
            BucketEntry<byte[]> entry = bucket.getEntry(prefix + id);
            if (entry == null) {
                return null;
            }
            byte[] bytes = entry.value();
            MapSession content = bytes == null ? null : read(bytes);
            // A cookie could name the whole key of another application's session.
            return content == null || !content.getId().equals(id) ? null : new Stored(content, entry.revision());
        } catch (BucketNotFoundException | InvalidNameException e) {
            return null; // ids come from cookies and may contain anything
        }
    }

    private boolean deleteIfUnchanged(String id, Stored stored) {
        try {
            bucket.purge(prefix + id, stored.revision(), MARKER);
            return true;
        } catch (RevisionMismatchException | BucketNotFoundException e) {
            return false;
        }
    }

    /** Deletes with an expiring marker, so that old sessions do not accumulate. */
    @Override
    public void deleteById(String id) {
        try {
            bucket.purge(prefix + id, MARKER);
        } catch (BucketNotFoundException | InvalidNameException e) {
            log.debug("There is no such session to delete", e);
        }
    }

    /** Returns null if the session never expires. */
    private static @Nullable Duration timeToLive(MapSession content) {
        Duration interval = content.getMaxInactiveInterval();
        return interval.isNegative()
                ? null
                : Duration.ofSeconds(Math.max(1, interval.plusNanos(999_999_999).toSeconds()));
    }

    private byte[] write(MapSession content) {
        try {
            return serialization.serializeToByteArray(content);
        } catch (IOException | RuntimeException e) {
            throw new SessionAttributeException(
                    "Session cannot be stored in bucket '" + bucket.getName() + "': all of its attributes "
                            + content.getAttributeNames() + " must be Serializable",
                    e);
        }
    }

    /** Returns null if the session cannot be deserialized, e.g. after a class change; the user then gets a new session. */
    private @Nullable MapSession read(byte[] bytes) {
        try {
            MapSession content = (MapSession) serialization.deserializeFromByteArray(bytes);
            content.setSessionIdGenerator(UuidSessionIdGenerator.getInstance()); // is not serialized
            return content;
        } catch (IOException | RuntimeException e) {
            log.warn("A session of bucket '{}' cannot be read, and is treated as missing", bucket.getName(), e);
            return null;
        }
    }

    /** Creates the bucket lazily, to avoid connecting before first use. */
    private long inBucket(LongSupplier write) {
        try {
            return write.getAsLong();
        } catch (BucketNotFoundException e) {
            keyValue.createWithDefaultReplicas(KeyValueConfiguration.builder(bucket.getName())
                    .description("Spring sessions")
                    .maxHistoryPerKey(1)
                    .limitMarker(MARKER)
                    .build());
            return write.getAsLong();
        }
    }

    private record Stored(MapSession content, long revision) {}

    /** Aborts an update whose result needs a different time to live. */
    private static final class OtherTimeToLive extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final @Nullable Duration limit;

        OtherTimeToLive(@Nullable Duration limit) {
            super(null, null, false, false);
            this.limit = limit;
        }
    }
}
