package dev.natsbroker.broker;

import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.SharedPages;

/** The HTTP port of the monitoring pages. It serves from its opening on, so that health checks get an answer during the start. */
record MonitoringPort(MonitoringServer http) implements Service {

    static MonitoringPort open(ServerContext server, SharedPages pages) {
        return new MonitoringPort(MonitoringServer.start(server.view(), server.log(), pages));
    }

    @Override
    public void close() {
        http.close();
    }
}
