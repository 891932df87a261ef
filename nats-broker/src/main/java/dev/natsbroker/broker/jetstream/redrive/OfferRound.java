package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Sends offers to the streams that they are for, all streams at once.
 *
 * @param origins those streams
 * @param lane the lane of the dead letter stream
 */
record OfferRound(DeadLetterOrigins origins, Executor lane) {
    /** An offer for the dead letter at {@code sequence}, which names the stream {@code origin}. */
    record Addressed(long sequence, String origin, RedriveOffer offer) {}

    /** Calls {@code onAnswers} on the lane with every outcome, by the sequences of the dead letters. A failure is an outcome too. */
    void send(List<Addressed> offers, Consumer<SortedMap<Long, RedriveOutcome>> onAnswers) {
        SortedMap<Long, RedriveOutcome> outcomes = new ConcurrentSkipListMap<>();
        CompletableFuture<?>[] answers = offers.stream()
                .collect(Collectors.groupingBy(Addressed::origin, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(each -> send(each.getKey(), each.getValue(), outcomes))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(answers).thenRun(() -> lane.execute(() -> onAnswers.accept(outcomes)));
    }

    private CompletableFuture<Void> send(String origin, List<Addressed> offers, Map<Long, RedriveOutcome> outcomes) {
        return origins.offer(origin, offers.stream().map(Addressed::offer).toList())
                .exceptionally(failure -> Collections.nCopies(offers.size(), outcomeOf(origin, failure)))
                .thenAccept(answers -> {
                    for (int i = 0; i < offers.size(); i++) {
                        outcomes.put(offers.get(i).sequence(), answers.get(i));
                    }
                });
    }

    private static RedriveOutcome outcomeOf(String origin, Throwable failure) {
        return Retries.is(failure, JetStreamError.STREAM_NOT_FOUND)
                ? RedriveOutcome.skipped("there is no stream " + Subjects.quote(origin))
                : RedriveOutcome.waiting("stream " + origin + " is unavailable: "
                        + Retries.causeOf(failure).getMessage());
    }
}
