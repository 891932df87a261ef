package dev.natsbroker.broker.jetstream.model;

/**
 * The API request counters since the server started, under their class name of version 0.1.0.
 *
 * @deprecated use {@code dev.natsbroker.broker.jetstream.info.ApiStats}
 */
@Deprecated(since = "0.3.0")
public abstract class ApiStats {
    protected ApiStats() {}

    /** The level of the API. */
    public abstract long level();

    /** All requests. */
    public abstract long total();

    /** Rejected requests. */
    public abstract long errors();

    /** Requests in progress. */
    public abstract long inflight();
}
