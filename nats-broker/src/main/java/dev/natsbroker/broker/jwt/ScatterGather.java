package dev.natsbroker.broker.jwt;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The way to a service that many offer, not all of whom know the answer. Thread-safe. */
@FunctionalInterface
public interface ScatterGather {
    /**
     * Asks all who listen in an account.
     *
     * @return the first answer that is useful; empty if none is, or not in time
     */
    CompletionStage<byte[]> askAll(String account, String subject, Duration timeout, Predicate<byte[]> isUseful);
}
