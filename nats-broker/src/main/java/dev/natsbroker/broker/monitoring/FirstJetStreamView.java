package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.jetstream.meta.JetStream;
import dev.natsbroker.broker.jetstream.model.ApiStats;

/**
 * The methods of {@link JetStreamView} with the return types of version 0.1.0. Overriding them makes the compiler write the bridge methods that
 * programs compiled against that version call.
 *
 * @deprecated use {@link JetStreamView}
 */
@Deprecated(since = "0.3.0")
interface FirstJetStreamView {
    JetStream engine();

    ApiStats api();

    ApiStats api(String account);
}
