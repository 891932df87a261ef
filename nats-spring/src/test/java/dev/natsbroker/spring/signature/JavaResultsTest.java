package dev.natsbroker.spring.signature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.impl.NatsMessage;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a Java listener may return. */
@Tag("full")
class JavaResultsTest extends SignatureContract {
    private String tea() {
        return work("tea");
    }

    private Mono<String> lazyTea() {
        return Mono.fromCallable(this::tea);
    }

    private List<Message<String>> parcels() {
        return List.of(messageOf(tea()), messageOf("milk"));
    }

    private static Message<String> messageOf(String payload) {
        return new GenericMessage<>(payload);
    }

    private static Future<String> ran(FutureTask<String> task) {
        task.run();
        return task;
    }

    @Signature
    void nothing(List<String> orders) {
        tea();
    }

    @Signature(sends = "tea")
    String value(List<String> orders) {
        return tea();
    }

    @Signature(sends = "tea", returnsMessages = true)
    Message<String> message(List<String> orders) {
        return messageOf(tea());
    }

    @Signature(sends = "tea", returnsMessages = true)
    io.nats.client.Message nativeMessage(List<String> orders) {
        return new NatsMessage("any", null, tea().getBytes(UTF_8));
    }

    @Signature(sends = "tea")
    Optional<String> optional(List<String> orders) {
        return Optional.of(tea());
    }

    @Signature
    Optional<String> emptyOptional(List<String> orders) {
        return Optional.of(tea()).filter(String::isEmpty);
    }

    @Signature
    OptionalInt emptyOptionalInt(List<String> orders) {
        return tea().chars().skip(3).findAny();
    }

    @Signature(sends = "[\"tea\"]")
    List<String> list(List<String> orders) {
        return List.of(tea());
    }

    @Signature(sends = "[]")
    List<String> emptyList(List<String> orders) {
        return List.of(tea()).subList(0, 0);
    }

    @Signature(
            sends = {"tea", "milk"},
            returnsMessages = true)
    List<Message<String>> messages(List<String> orders) {
        return parcels();
    }

    @Signature(
            sends = {"tea", "tea"},
            returnsMessages = true)
    List<Message<String>> equalMessages(List<String> orders) {
        return Collections.nCopies(2, messageOf(tea()));
    }

    @Signature(returnsMessages = true)
    List<Message<String>> noMessages(List<String> orders) {
        return parcels().subList(0, 0);
    }

    @Signature(
            sends = {"tea", "milk"},
            returnsMessages = true)
    Message<?>[] arrayOfMessages(List<String> orders) {
        return parcels().toArray(Message<?>[]::new);
    }

    @Signature(
            sends = {"milk", "tea"},
            returnsMessages = true)
    Set<Message<String>> unorderedMessages(List<String> orders) {
        return Set.copyOf(parcels());
    }

    @Signature(
            sends = {"tea", "milk"},
            returnsMessages = true)
    Iterable<Message<String>> iterableOfMessages(List<String> orders) {
        return parcels()::iterator;
    }

    @Signature(sends = "[\"tea\"]")
    Stream<String> stream(List<String> orders) {
        return Stream.generate(this::tea).limit(1);
    }

    @Signature(
            sends = {"tea", "milk"},
            returnsMessages = true)
    Stream<Message<String>> streamOfMessages(List<String> orders) {
        return parcels().stream();
    }

    @Signature(sends = "tea")
    Callable<String> callable(List<String> orders) {
        return this::tea;
    }

    @Signature(sends = "tea")
    Future<String> plainFuture(List<String> orders) {
        return ran(new FutureTask<>(this::tea));
    }

    @Signature(sends = "tea")
    CompletionStage<String> stage(List<String> orders) {
        return CompletableFuture.supplyAsync(this::tea).minimalCompletionStage();
    }

    @Signature(
            sends = {"tea", "milk"},
            returnsMessages = true)
    CompletableFuture<List<Message<String>>> futureOfMessages(List<String> orders) {
        return CompletableFuture.supplyAsync(this::parcels);
    }

    @Signature(sends = "tea")
    CompletableFuture<Mono<String>> futureOfMono(List<String> orders) {
        return CompletableFuture.completedFuture(lazyTea());
    }

    @Signature(sends = "[\"tea\"]")
    List<CompletableFuture<String>> futures(List<String> orders) {
        return List.of(CompletableFuture.supplyAsync(this::tea));
    }

    @Signature
    List<Mono<Void>> monos(List<String> orders) {
        return List.of(lazyTea().then());
    }

    @Signature(sends = "tea")
    Mono<String> mono(List<String> orders) {
        return lazyTea();
    }

    @Signature
    Mono<Optional<String>> monoOfEmptyOptional(List<String> orders) {
        return lazyTea().thenReturn(Optional.empty());
    }

    @Signature(returnsMessages = true)
    Mono<List<Message<String>>> monoOfNoMessages(List<String> orders) {
        return lazyTea().thenReturn(List.of());
    }

    @Signature(sends = "tea", returnsMessages = true)
    Message<Mono<String>> messageOfMono(List<String> orders) {
        return new GenericMessage<>(lazyTea());
    }

    @Signature
    Completable completable(List<String> orders) {
        return Completable.fromAction(this::tea);
    }

    @Signature(sends = "tea")
    Single<String> single(List<String> orders) {
        return Single.fromCallable(this::tea);
    }

    @Signature
    Maybe<String> emptyMaybe(List<String> orders) {
        return Maybe.fromAction(this::tea);
    }

    @Signature(sends = "tea")
    Uni<String> uni(List<String> orders) {
        return Uni.createFrom().item(this::tea);
    }

    @Signature(sends = {"milk", "tea"})
    Object undeclaredFlux(List<String> orders) {
        return Flux.just("milk").concatWith(lazyTea());
    }

    @Signature(sends = "tea")
    Object undeclaredObservable(List<String> orders) {
        return Observable.fromCallable(this::tea);
    }

    @Signature(sends = "tea")
    Object undeclaredMulti(List<String> orders) {
        return Multi.createFrom().item(this::tea);
    }

    @Signature(refusal = "a message has one reply")
    Flux<String> flux(List<String> orders) {
        return Flux.empty();
    }

    @Signature(refusal = "a message has one reply")
    Flowable<String> flowable(List<String> orders) {
        return Flowable.empty();
    }

    @Signature(refusal = "a message has one reply")
    Flow.Publisher<String> flowPublisher(List<String> orders) {
        return Multi.createFrom().empty();
    }

    @Signature(
            kinds = {Kind.JETSTREAM, Kind.BATCH},
            refusal = "would be acknowledged before the work is done")
    Disposable subscription(List<String> orders) {
        return Mono.just(tea()).subscribe();
    }

    @Signature(refusal = "which a listener never runs")
    Runnable task(List<String> orders) {
        return this::tea;
    }
}
