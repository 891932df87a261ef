package dev.natsbroker.app.web;

import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.reactive.ReactiveWebServerFactory;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;

/** Serves Spring's endpoints on the broker's monitoring port. */
public final class BrokerWebServerFactory implements ReactiveWebServerFactory {
    private final int port;
    private final SpringPages pages;

    /**
     * @param port the monitoring port, which may not be open yet; 0 for a random one
     * @param pages the handler that is attached to it
     */
    public BrokerWebServerFactory(int port, SpringPages pages) {
        this.port = port;
        this.pages = pages;
    }

    @Override
    public WebServer getWebServer(HttpHandler httpHandler) {
        return new BrokerWebServer(port, pages, new ReactorHttpHandlerAdapter(httpHandler));
    }
}
