package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.json.JavaJson;
import dev.natsbroker.broker.json.JsonStruct;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.mqtt.legacy.LegacyRecord;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What is stored of a session: its fields are the JSON of its record. Owned by the event loop that holds its {@link SessionLease}. */
@JsonStruct
final class SessionState {

    /** The records of nats-server have no format. */
    static final int FORMAT = 1;
    /** A server that knows no {@link #parts} must not take such a record for one without subscriptions. */
    private static final int FORMAT_WITH_PARTS = 2;

    /** The consumer of a session, which begins at the sequence {@code start} of the stream that was created at {@code streamCreated}. */
    record ConsumerName(String name, long start, String streamCreated) {}

    int format;

    @OmitEmpty
    String id = "";

    /** The server that has the session; null while the client is absent. */
    @OmitEmpty
    @Nullable
    SessionOwner owner;

    /** Null if its last connection had none, or that of an earlier release. */
    @OmitEmpty
    @Nullable
    SessionUser user;
    /** Whether a server has failed to release it since its consumer was last read, so that {@link #progress} may lack what was sent. */
    @OmitEmpty
    boolean wasAbandoned;

    /** The record of nats-server, until its conversion is complete. */
    @OmitEmpty
    @Nullable
    LegacyRecord legacy;

    long expirySeconds;
    long disconnectedMillis;

    @OmitEmpty
    @Nullable
    Will will;

    /** By their filters. */
    @OmitEmpty
    Map<String, SessionSubscription> subscriptions = new LinkedHashMap<>();

    /** Removed and replaced subscriptions whose messages are still in flight. */
    @OmitEmpty
    List<SessionSubscription> ended = new ArrayList<>();
    /** The {@linkplain SessionRecord parts} that hold both of them instead. */
    @OmitEmpty
    List<String> parts = List.of();
    /** The number of subscriptions, for those who read a record without its parts. */
    @OmitEmpty
    @Nullable
    Integer filters;

    /** The filters of the groups that may list this session as a member. */
    @OmitEmpty
    List<String> groups = new ArrayList<>();

    @OmitEmpty
    @Nullable
    ConsumerName consumer;

    DeliveryProgress progress = new DeliveryProgress();

    @OmitEmpty
    List<RetainedReplay.Remaining> replays = new ArrayList<>();

    /** The packet ids that await a PUBCOMP, in the order of their PUBRECs. */
    @OmitEmpty
    Set<Integer> released = new LinkedHashSet<>();

    /** The packet ids that await a PUBREL, each with its JetStream message id until the message is known to be stored. */
    @OmitEmpty
    Map<Integer, String> received = new HashMap<>();

    static SessionState of(String clientId) {
        SessionState state = new SessionState();
        state.format = FORMAT;
        state.id = clientId;
        return state;
    }

    static SessionState parse(String json) {
        SessionState state = JavaJson.read(json, SessionState.class);
        if (state.format == 0) {
            state.legacy = LegacyRecord.of(json);
            state.expirySeconds = state.legacy.clean() ? 0 : SessionRequest.NEVER_EXPIRES;
        } else if (state.format > FORMAT_WITH_PARTS) {
            throw new IllegalStateException("the session has format " + state.format + ", but this server reads up to "
                    + FORMAT_WITH_PARTS + ": upgrade it");
        }
        return state;
    }

    /** Of a session that ends with its connection, only what another server would have to clean up. */
    String toJson(List<String> withParts, int bytesMax) {
        SessionState stored = this;
        if (!outlivesConnection()) {
            stored = of(id);
            stored.owner = owner;
            stored.user = user;
            stored.will = will;
            stored.legacy = legacy;
            stored.groups = groups;
            stored.consumer = consumer;
        }
        parts = withParts;
        filters = parts.isEmpty() ? null : subscriptions.size();
        format = parts.isEmpty() ? FORMAT : FORMAT_WITH_PARTS;
        List<String> omitted = new ArrayList<>(parts.isEmpty() ? List.of() : List.of("subscriptions", "ended"));
        String json = JavaJson.text(stored, omitted);
        if (replays.isEmpty() || ByteBufUtil.utf8Bytes(json) <= bytesMax) {
            return json;
        }
        // The retained messages of thousands of new filters are then not resumed; a SUBSCRIBE sends them again.
        omitted.add("replays");
        return JavaJson.text(stored, omitted);
    }

    /** The number of its subscriptions, also of a record whose parts were not read. */
    int filterCount() {
        if (format == 0 && legacy != null) {
            return legacy.subscriptions().size();
        }
        return parts.isEmpty() ? subscriptions.size() : Objects.requireNonNullElse(filters, 0);
    }

    /** The filters of its subscriptions, also of a record of nats-server that is not converted yet. */
    Stream<TopicFilter> topicFilters() {
        Stream<String> texts = format == 0 && legacy != null ? legacy.filters() : subscriptions.keySet().stream();
        return texts.map(text -> Objects.requireNonNull(TopicFilter.parse(text)));
    }

    /** The present subscriptions and the ended ones. */
    List<SessionSubscription> allSubscriptions() {
        List<SessionSubscription> all = new ArrayList<>(subscriptions.values());
        all.addAll(ended);
        return all;
    }

    /** Takes back one of {@link #allSubscriptions}. */
    void restore(SessionSubscription stored) {
        if (stored.until() == 0) {
            subscriptions.put(stored.granted().filter(), stored);
        } else {
            ended.add(stored);
        }
    }

    /** Applies {@code max_session_expiry}, which may be newer than the record. */
    SessionState limitedBy(MqttOptions options) { // nats-server does not record when a client has left.
        expirySeconds = legacy != null ? expirySeconds : SessionRequest.grantedExpiry(expirySeconds, options);
        return this;
    }

    boolean outlivesConnection() {
        return expirySeconds > 0;
    }

    boolean needsRecord() {
        return outlivesConnection() || needsCleanup();
    }

    boolean needsCleanup() {
        return will != null || consumer != null || !groups.isEmpty() || legacy != null;
    }

    long expiresMillis() {
        return expirySeconds == SessionRequest.NEVER_EXPIRES
                ? Long.MAX_VALUE
                : disconnectedMillis + TimeUnit.SECONDS.toMillis(expirySeconds);
    }

    /** When the will or the expiry of an absent client is due, whichever is earlier. */
    long dueMillis() {
        return will == null
                ? expiresMillis()
                : Math.min(expiresMillis(), disconnectedMillis + TimeUnit.SECONDS.toMillis(will.delaySeconds()));
    }
}
