package dev.natsbroker.broker.jetstream.info;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.util.Objects;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** The API request counters since the server started. Immutable. */
@API(status = API.Status.STABLE)
@SuppressWarnings("deprecation") // not a record: programs for version 0.1.0 call it through the superclass
public final class ApiStats extends dev.natsbroker.broker.jetstream.model.ApiStats implements JsonWritable {

    private record Members(
            long level,
            @Unsigned long total,
            @Unsigned long errors,
            @OmitEmpty @Unsigned long inflight) {}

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

    /** Writes it as the JetStream API shows it. */
    public void writeTo(JsonGenerator json) {
        json.writeRawValue(GoJson.compactText(this));
    }

    /**
     * The members in nats-server's order.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    @Override
    public Object asJson() {
        return new Members(level, total, errors, inflight);
    }
}
