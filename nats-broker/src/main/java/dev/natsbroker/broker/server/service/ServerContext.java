package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.Network;

/**
 * The state shared by all services of a broker.
 *
 * @param environment the broker's external dependencies
 * @param view the current options, the accounts, the clients and the addresses of open ports
 * @param network the event loops and their sockets
 * @param control the control lane
 * @param memory records that the JVM ran out of memory
 */
public record ServerContext(
        Environment environment, BrokerView view, Network network, ControlLane control, MemoryWatch memory) {

    /** The current options. */
    public BrokerOptions options() {
        return view.options();
    }

    /** The server's log. */
    public ServerLog log() {
        return environment.log();
    }
}
