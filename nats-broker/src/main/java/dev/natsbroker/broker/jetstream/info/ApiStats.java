package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import org.apiguardian.api.API;

/**
 * The API request counters since the server started.
 *
 * @param level the level of the API
 * @param total all requests
 * @param errors rejected requests
 * @param inflight requests in progress
 */
@API(status = API.Status.STABLE)
public record ApiStats(
        long level,
        @Unsigned long total,
        @Unsigned long errors,
        @OmitEmpty @Unsigned long inflight) {}
