package dev.natsbroker.broker.websocket;

import io.netty.handler.codec.http.HttpRequest;
import org.jspecify.annotations.Nullable;

/** Sees each well-formed request to the port of the console before it may become a WebSocket. Called on event loops. */
@FunctionalInterface
public interface ConsoleRequests {
    /** Returns the response; null to continue with the upgrade. */
    @Nullable
    HttpReply replyTo(HttpRequest request, boolean encrypted);
}
