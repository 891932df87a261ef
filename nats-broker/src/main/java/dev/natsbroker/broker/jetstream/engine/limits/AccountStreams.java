package dev.natsbroker.broker.jetstream.engine.limits;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.StreamLookup;
import java.util.List;

/** The configurations of an account's streams: those of a standalone server, or those in the catalog of a cluster. Used on the control lane. */
public interface AccountStreams extends StreamLookup {

    /** All configurations, in any order. */
    List<StreamConfig> all();

    /** The streams whose subjects overlap any of these, in any order. */
    List<StreamConfig> overlapping(List<String> subjects);
}
