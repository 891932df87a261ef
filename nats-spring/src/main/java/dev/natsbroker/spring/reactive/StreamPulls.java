package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.ReadableStreams;
import io.nats.client.api.StreamInfo;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Pulls a consumer from a stream or its partitions, and follows when it gets some, or more. */
record StreamPulls(PartitionChecks checks, String stream, String consumer, Source pulls) {

    interface Source {

        /** Pulls from one stream until it is cancelled or fails. */
        Flux<Void> from(String stream, boolean isPartition);
    }

    Flux<Void> run() {
        return Flux.defer(this::fromWhole)
                .onErrorResume(
                        failure -> Outages.hasCode(failure, ErrorCodes.STREAM_NOT_FOUND),
                        missing -> partitioning()
                                .switchIfEmpty(Mono.error(missing))
                                .flatMapMany(this::fromPartitions));
    }

    private Flux<Void> fromWhole() {
        AtomicReference<Partitioning> found = new AtomicReference<>();
        Mono<Partitioning> successor = checks.successorOf(stream);
        return pulls.from(stream, false)
                .takeUntilOther(successor
                        .onErrorComplete()
                        .concatWith(checks.successorsOf(stream))
                        .doOnNext(found::set))
                .concatWith(Mono.fromSupplier(found::get).flatMapMany(this::fromPartitions))
                .onErrorResume(
                        failure -> found.get() == null && Outages.hasCode(failure, ErrorCodes.CONSUMER_NOT_FOUND),
                        missing -> successor.switchIfEmpty(Mono.error(missing)).flatMapMany(this::fromPartitions));
    }

    private Flux<Void> fromPartitions(Partitioning first) {
        return checks.<ReadableStreams>ask(
                        connection -> new ReadableStreams(connection, JetStreamApi.optionsOf(connection), consumer))
                .flatMapMany(readable -> namesIn(readable, first)
                        .concatWith(checks.periodically(partitioning().flatMap(now -> namesIn(readable, now)))))
                .flatMapIterable(names -> names)
                .distinct()
                .flatMap(
                        name -> name.equals(stream) ? pullRetired() : pulls.from(name, true),
                        Partitioning.COUNT_MAX + 1);
    }

    /** It may be deleted once it has been read. */
    private Flux<Void> pullRetired() {
        return pulls.from(stream, true)
                .onErrorResume(failure -> checks.<StreamInfo>ask(
                                connection -> PartitionChecks.lookUp(connection).infoOf(stream))
                        .flatMap(present -> Mono.error(failure)));
    }

    private Mono<List<String>> namesIn(ReadableStreams readable, Partitioning partitioning) {
        return checks.ask(connection -> readable.of(partitioning));
    }

    private Mono<Partitioning> partitioning() {
        return checks.ask(connection -> PartitionChecks.lookUp(connection).find(stream));
    }
}
