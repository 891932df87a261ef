package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.Network;

/**
 * What all services of a broker share.
 *
 * @param environment what the broker got from outside
 * @param view the options in force, the accounts, the clients and the addresses of open ports
 * @param network the event loops and their sockets
 * @param control the control lane
 * @param memory records that the JVM ran out of memory
 */
public record ServerContext(
        Environment environment, BrokerView view, Network network, ControlLane control, MemoryWatch memory) {

    /** The options in force. */
    public BrokerOptions options() {
        return view.options();
    }

    /** The server's log. */
    public ServerLog log() {
        return environment.log();
    }
}
