package dev.natsbroker.app.web;

import org.springframework.boot.web.server.WebServer;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;

/**
 * A Spring web server without its own port. It serves the requests on the broker's monitoring port that the broker has no endpoint for. The
 * broker owns the port and outlives Spring.
 */
final class BrokerWebServer implements WebServer {
    private final int port;
    private final SpringPages pages;
    private final ReactorHttpHandlerAdapter handler;

    BrokerWebServer(int port, SpringPages pages, ReactorHttpHandlerAdapter handler) {
        this.port = port;
        this.pages = pages;
        this.handler = handler;
    }

    @Override
    public void start() {
        pages.answerBy(handler);
    }

    @Override
    public void stop() {
        // The port belongs to the broker, which stops it.
    }

    @Override
    public int getPort() {
        return port;
    }
}
