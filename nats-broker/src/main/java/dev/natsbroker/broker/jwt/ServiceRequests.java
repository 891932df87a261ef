package dev.natsbroker.broker.jwt;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Sends the server's requests to services that clients provide. Thread-safe. */
@FunctionalInterface
public interface ServiceRequests {
    /**
     * Sends a request in an account.
     *
     * @param headers a header block; empty for none
     * @return the first response, which has no bytes if there is none before the timeout; empty if nobody has received the request
     */
    CompletionStage<Optional<byte[]>> ask(String account, String subject, byte[] headers, byte[] request);
}
