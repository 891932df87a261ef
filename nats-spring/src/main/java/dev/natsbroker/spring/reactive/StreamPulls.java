package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.core.ConnectionCallback;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.partition.PartitionLookup;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.ReadableStreams;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.StreamInfo;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/** Pulls a consumer from a stream or its partitions, and follows when it gets some, or more. */
record StreamPulls(NatsConnectionFactory connections, JetStreamOperations jetStream, String stream, String consumer) {
    Flux<Message> messages() {
        return Flux.defer(this::fromWhole)
                .onErrorResume(
                        failure -> hasCode(failure, ErrorCodes.STREAM_NOT_FOUND),
                        missing -> partitioning()
                                .switchIfEmpty(Mono.error(missing))
                                .flatMapMany(this::fromPartitions));
    }

    private Flux<Message> fromWhole() {
        AtomicReference<Partitioning> found = new AtomicReference<>();
        Mono<Partitioning> successor =
                this.<Partitioning>ask(connection -> lookUp(connection).findSuccessor(stream));
        return pull(stream)
                .takeUntilOther(successor
                        .onErrorComplete()
                        .concatWith(periodically(successor))
                        .doOnNext(found::set))
                .concatWith(Mono.fromSupplier(found::get).flatMapMany(this::fromPartitions))
                .onErrorResume(
                        failure -> found.get() == null && hasCode(failure, ErrorCodes.CONSUMER_NOT_FOUND),
                        missing -> successor.switchIfEmpty(Mono.error(missing)).flatMapMany(this::fromPartitions));
    }

    private Flux<Message> fromPartitions(Partitioning first) {
        return this.<ReadableStreams>ask(
                        connection -> new ReadableStreams(connection, JetStreamApi.optionsOf(connection), consumer))
                .flatMapMany(readable -> namesIn(readable, first)
                        .concatWith(periodically(partitioning().flatMap(now -> namesIn(readable, now)))))
                .flatMapIterable(names -> names)
                .distinct()
                .flatMap(name -> name.equals(stream) ? pullRetired() : pull(name), Partitioning.COUNT_MAX + 1, 1)
                .doOnDiscard(Message.class, Message::nak);
    }

    /** It may be deleted once it has been read. */
    private Flux<Message> pullRetired() {
        return pull(stream)
                .onErrorResume(failure -> this.<StreamInfo>ask(
                                connection -> lookUp(connection).infoOf(stream))
                        .flatMap(present -> Mono.error(failure)));
    }

    private Flux<Message> pull(String name) {
        return Flux.create(
                sink -> new PullLoop(connections, name, consumer, sink).start(), FluxSink.OverflowStrategy.BUFFER);
    }

    private Mono<List<String>> namesIn(ReadableStreams readable, Partitioning partitioning) {
        return ask(connection -> readable.of(partitioning));
    }

    private Mono<Partitioning> partitioning() {
        return ask(connection -> lookUp(connection).find(stream));
    }

    /** An outage is for the pulls to report. */
    private <T> Flux<T> periodically(Mono<T> question) {
        Mono<Void> pause = Mono.create(sink -> {
            Future<?> timer = connections.getClock().schedule(sink::success, PartitionLookup.INTERVAL);
            sink.onCancel(() -> timer.cancel(false));
        });
        return pause.then(question.onErrorComplete()).repeat();
    }

    private <T> Mono<T> ask(ConnectionCallback<@Nullable T> question) {
        return Elastic.<T>call(() -> jetStream.<@Nullable T>execute(question));
    }

    private static PartitionLookup lookUp(Connection connection) {
        return new PartitionLookup(connection, JetStreamApi.optionsOf(connection));
    }

    private static boolean hasCode(Throwable failure, int code) {
        return failure instanceof JetStreamException refusal && refusal.getErrorCode() == code;
    }
}
