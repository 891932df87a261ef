package dev.natsbroker.app.web;

import dev.natsbroker.broker.monitoring.MonitoringServer;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.reactive.ReactiveWebServerFactory;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;

/** Serves Spring's endpoints on the broker's monitoring port. */
public final class BrokerWebServerFactory implements ReactiveWebServerFactory {
    private final MonitoringServer monitoring;
    private final SpringPages pages;

    /**
     * @param monitoring the running monitoring server of the broker
     * @param pages the handler that is attached to it
     */
    public BrokerWebServerFactory(MonitoringServer monitoring, SpringPages pages) {
        this.monitoring = monitoring;
        this.pages = pages;
    }

    @Override
    public WebServer getWebServer(HttpHandler httpHandler) {
        return new BrokerWebServer(monitoring, pages, new ReactorHttpHandlerAdapter(httpHandler));
    }
}
