package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The API's dependencies on its server.
 *
 * @param lane the control lane, which owns the API and all registries
 * @param intake delivers requests to that lane
 * @param writer serializes large responses off the control lane and the event loops
 * @param clock the broker's clock
 * @param ids generates unique ids on the control lane
 * @param log the operational log
 * @param options the options of JetStream
 * @param serverName the name of the server
 * @param serverVersion the version that the server reports
 */
public record ApiContext(
        Lane lane,
        LaneIntake intake,
        FairExecutor writer,
        BrokerClock clock,
        Supplier<String> ids,
        ServerLog log,
        JetStreamOptions options,
        String serverName,
        String serverVersion) {
    /** The writer, in the turns of the account that has sent the request. */
    Executor writerFor(ApiRequest request) {
        return writer.of(request.served().name());
    }
}
