package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The streams of an account that dead letters come from, on whichever server they run. Thread-safe. */
@FunctionalInterface
public interface DeadLetterOrigins {
    /** For an account whose API is not served yet. */
    DeadLetterOrigins UNAVAILABLE =
            (stream, offers) -> CompletableFuture.failedFuture(JetStreamError.CLUSTER_NOT_AVAILABLE.toException());

    /** Completes on any thread with an outcome for each offer, when these are durable. Every offer can be repeated. */
    CompletableFuture<List<RedriveOutcome>> offer(String stream, List<RedriveOffer> offers);
}
