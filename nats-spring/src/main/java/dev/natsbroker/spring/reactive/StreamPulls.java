package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.ReadableStreams;
import io.nats.client.Connection;
import io.nats.client.api.StreamInfo;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Pulls a consumer from a stream or its partitions, and follows when it gets some, or more. */
record StreamPulls(PartitionChecks checks, String stream, String consumer, Source pulls) {

    interface Source {

        /** Pulls from one stream until it is cancelled or fails. */
        Flux<Void> from(String stream, boolean isPartition);
    }

    private record Reader(Connection connection, ReadableStreams streams) {}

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
        AtomicReference<@Nullable Reader> reader = new AtomicReference<>();
        return namesIn(reader, first)
                .concatWith(checks.periodically(partitioning().flatMap(now -> namesIn(reader, now))))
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

    /** A context that was stopped and started again has another connection. */
    private Mono<List<String>> namesIn(AtomicReference<@Nullable Reader> reader, Partitioning partitioning) {
        return checks.ask(connection -> {
            Reader known = reader.get();
            if (known == null || known.connection.getStatus() == Connection.Status.CLOSED) {
                known = new Reader(
                        connection, new ReadableStreams(connection, JetStreamApi.optionsOf(connection), consumer));
                reader.set(known);
            }
            return known.streams.of(partitioning);
        });
    }

    private Mono<Partitioning> partitioning() {
        return checks.ask(connection -> PartitionChecks.lookUp(connection).find(stream));
    }
}
