package dev.natsbroker.broker.server.admin;

import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.SharedPages;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;

/** The HTTP port of the monitoring pages. It serves as soon as it is opened, so that health checks get a response during startup. */
public record MonitoringPort(MonitoringServer http) implements Service {

    public static MonitoringPort open(ServerContext server, SharedPages pages) {
        return new MonitoringPort(MonitoringServer.start(server.view(), server.log(), pages));
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return http.prepareReload(next.options());
    }

    @Override
    public void close() {
        http.close();
    }
}
