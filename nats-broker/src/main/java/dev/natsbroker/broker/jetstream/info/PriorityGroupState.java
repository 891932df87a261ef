package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;

/**
 * The state of a priority group. Immutable.
 *
 * @param group its name
 * @param pinnedClientId id of the pinned client
 * @param pinnedTime when it was pinned
 */
public record PriorityGroupState(
        String group,
        @OmitEmpty String pinnedClientId,
        @JsonName("pinned_ts") Instant pinnedTime) {}
