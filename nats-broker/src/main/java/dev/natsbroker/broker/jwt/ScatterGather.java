package dev.natsbroker.broker.jwt;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Sends a request to many responders, not all of which know the answer. Thread-safe. */
@FunctionalInterface
public interface ScatterGather {
    /**
     * Sends a request to all subscribers in an account.
     *
     * @return the first useful response; empty if there is none before the timeout
     */
    CompletionStage<byte[]> askAll(String account, String subject, Duration timeout, Predicate<byte[]> isUseful);
}
