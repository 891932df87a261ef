package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.INT;
import static dev.natsbroker.broker.json.JsonType.UINT64;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.util.Objects;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** The API request counters since the server started. Immutable. */
@API(status = API.Status.STABLE)
@SuppressWarnings("deprecation") // not a record: programs for version 0.1.0 call it through the superclass
public final class ApiStats extends dev.natsbroker.broker.jetstream.model.ApiStats implements JsonWritable {
    /**
     * The JSON fields in nats-server's order, for responses that embed them.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static final JsonFields<ApiStats, Void> FIELDS = JsonFields.<ApiStats, Void>of()
            .field("level", INT, ApiStats::level)
            .field("total", UINT64, ApiStats::total)
            .field("errors", UINT64, ApiStats::errors)
            .optional("inflight", UINT64, ApiStats::inflight)
            .build();

    static final JsonType<ApiStats> JSON = JsonType.object(FIELDS);

    private final long level;
    private final long total;
    private final long errors;
    private final long inflight;

    public ApiStats(long level, long total, long errors, long inflight) {
        this.level = level;
        this.total = total;
        this.errors = errors;
        this.inflight = inflight;
    }

    /** The level of the API. */
    @JsonProperty
    @Override
    public long level() {
        return level;
    }

    /** All requests. */
    @JsonProperty
    @Override
    public long total() {
        return total;
    }

    /** Rejected requests. */
    @JsonProperty
    @Override
    public long errors() {
        return errors;
    }

    /** Requests in progress. */
    @JsonProperty
    @Override
    public long inflight() {
        return inflight;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ApiStats that
                && level == that.level
                && total == that.total
                && errors == that.errors
                && inflight == that.inflight;
    }

    @Override
    public int hashCode() {
        return Objects.hash(level, total, errors, inflight);
    }

    @Override
    public String toString() {
        return "ApiStats[level=" + level + ", total=" + total + ", errors=" + errors + ", inflight=" + inflight + "]";
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
