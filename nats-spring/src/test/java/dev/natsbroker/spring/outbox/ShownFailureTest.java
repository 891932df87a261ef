package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.reactive.ReactiveJetStreamTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A failed publish fails the listener's message, unless the method was shown a failure. Each script runs with failures before and after its end. */
@Tag("full")
@SuppressWarnings({"try", "FutureReturnValueIgnored", "CheckReturnValue"})
class ShownFailureTest extends ListenerFixture {
    private static final String TOO_LARGE = "x".repeat(2_000);

    /** Until it completes, no publish gets its outcome. */
    private final CompletableFuture<Boolean> answers = new CompletableFuture<>();

    @AfterEach
    void answer() {
        answers.complete(true);
    }

    static Stream<Arguments> scripts() {
        return Stream.of(
                        loses("ignored", it -> it.bad()),
                        loses("thenAccept", it -> it.bad().thenAccept(ack -> {})),
                        loses(
                                "thenApplyAsync",
                                it -> it.bad()
                                        .thenApplyAsync(ack -> 1, Runnable::run)
                                        .thenRun(() -> {})),
                        loses("thenRun with a key", it -> it.badWithKey().thenRun(() -> {})),
                        loses("orTimeout", it -> it.bad().orTimeout(1, MINUTES)),
                        loses("orTimeout with a key", it -> it.badWithKey().orTimeout(1, MINUTES)),
                        loses(
                                "completeOnTimeout",
                                it -> it.bad().thenApply(ack -> 1).completeOnTimeout(0, 1, MINUTES)),
                        loses("thenCombine", it -> it.good().thenCombine(it.bad(), (one, other) -> 1)),
                        loses(
                                "allOf",
                                it -> CompletableFuture.allOf(it.good(), it.bad())
                                        .thenRun(() -> {})),
                        loses(
                                "only another is handled",
                                it -> List.of(it.bad(), it.good().exceptionally(e -> null))),
                        loses("subscribe", it -> it.badMono().subscribe()),
                        loses(
                                "subscribe for the value",
                                it -> it.badMono().map(ack -> 1).subscribe(one -> {})),
                        loses(
                                "subscribe to several",
                                it -> Flux.range(0, 2)
                                        .flatMap(i -> it.badMono())
                                        .subscribe()),
                        keeps("success", it -> it.good().thenAccept(ack -> {}).orTimeout(1, MINUTES)),
                        keeps("whenComplete", it -> it.bad().whenComplete((ack, failure) -> {})),
                        keeps("handleAsync", it -> it.bad().handleAsync((ack, failure) -> 1, task -> {})),
                        keeps(
                                "exceptionally behind a stage",
                                it -> it.bad().thenAccept(ack -> {}).exceptionally(e -> null)),
                        keeps(
                                "exceptionally with a key",
                                it -> it.badWithKey().thenApply(ack -> 1).exceptionally(e -> 0)),
                        keeps(
                                "handled behind orTimeout",
                                it -> it.bad().orTimeout(1, MINUTES).exceptionally(e -> null)),
                        keeps(
                                "handled behind thenCombine",
                                it -> it.good()
                                        .thenCombine(it.bad(), (one, other) -> 1)
                                        .exceptionally(e -> 0)),
                        loses(
                                "only one of two failures has a callback",
                                it -> List.of(it.bad().thenApply(ack -> 1).exceptionally(e -> 0), it.bad())),
                        loses(
                                "only the reactive failure has a callback",
                                it -> List.of(it.badMono().onErrorComplete().subscribe(), it.bad())),
                        loses("retry in vain", it -> it.badMono().retry(1).subscribe()),
                        keeps(
                                "two failures behind thenCombine",
                                it -> it.bad()
                                        .thenCombine(it.bad(), (one, other) -> 1)
                                        .thenRun(() -> {})
                                        .exceptionally(e -> null)),
                        loses(
                                "a third failure beside thenCombine",
                                it -> List.of(
                                        it.good()
                                                .thenCombine(it.bad(), (one, other) -> 1)
                                                .exceptionally(e -> 0),
                                        it.bad())),
                        loses(
                                "a third failure beside thenAcceptBoth",
                                it -> List.of(
                                        it.bad()
                                                .thenAcceptBoth(it.bad(), (one, other) -> {})
                                                .handle((none, e) -> 0),
                                        it.bad())),
                        loses(
                                "a third failure beside runAfterBoth",
                                it -> List.of(
                                        it.bad()
                                                .runAfterBoth(it.good(), () -> {})
                                                .whenComplete((none, e) -> {}),
                                        it.badWithKey())),
                        loses("a failure that is combined behind the callback", it -> {
                            var first = it.bad().thenCombine(it.bad(), (one, other) -> 1);
                            first.thenCombine(it.bad(), (one, other) -> 1);
                            first.exceptionally(e -> 0);
                        }),
                        keeps(
                                "failures behind nested combinations",
                                it -> it.bad()
                                        .thenCombine(it.badWithKey(), (one, other) -> 1)
                                        .thenApply(one -> 2)
                                        .runAfterBoth(
                                                it.bad()
                                                        .thenAcceptBoth(it.bad(), (one, other) -> {})
                                                        .thenRun(() -> {}),
                                                () -> {})
                                        .exceptionally(e -> null)),
                        keeps(
                                "cancelled by the first success",
                                it -> Flux.range(0, 20)
                                        .flatMap(i -> it.reactive.publish("out.a", "good"))
                                        .next()
                                        .subscribe()),
                        keeps(
                                "a fallback for a slow success",
                                it -> it.reactive
                                        .publish("out.a", "good")
                                        .timeout(Duration.ofNanos(1), Mono.empty())
                                        .subscribe()),
                        keeps(
                                "subscribe with success",
                                it -> it.reactive.publish("out.a", "good").subscribe()),
                        keeps(
                                "onErrorResume",
                                it -> it.badMono()
                                        .onErrorResume(e -> Mono.empty())
                                        .subscribe()),
                        keeps(
                                "onErrorComplete",
                                it -> it.badMono().then().onErrorComplete().subscribe()),
                        keeps("subscribe for the error", it -> it.badMono().subscribe(ack -> {}, e -> {})),
                        waiting("join", it -> it.bad().join()),
                        waiting(
                                "join behind a stage",
                                it -> it.bad().thenApply(ack -> 1).join()),
                        waiting("get", it -> it.bad().get()),
                        waiting("get in time", it -> it.bad().get(1, MINUTES)),
                        waiting(
                                "join of each",
                                it -> List.of(it.bad(), it.badWithKey()).forEach(CompletableFuture::join)),
                        waiting("exceptionNow", it -> it.bad().exceptionNow()),
                        waiting("block", it -> it.badMono().block()),
                        Stream.of(row("get too early", it -> it.bad().get(1, MILLISECONDS), false, true)),
                        Stream.of(row(
                                "a Mono's timeout",
                                it -> it.badMono().timeout(Duration.ofMillis(1)).subscribe(),
                                false,
                                true)))
                .flatMap(rows -> rows);
    }

    /** The script would lose the message if it were acknowledged. */
    private static Stream<Arguments> loses(String name, ThrowingConsumer<Publishes> script) {
        return Stream.of(row(name, script, false, true), row(name, script, true, true));
    }

    private static Stream<Arguments> keeps(String name, ThrowingConsumer<Publishes> script) {
        return Stream.of(row(name, script, false, false), row(name, script, true, false));
    }

    private static Stream<Arguments> waiting(String name, ThrowingConsumer<Publishes> script) {
        return Stream.of(row(name, script, true, false));
    }

    private static Arguments row(String name, ThrowingConsumer<Publishes> script, boolean isEarly, boolean fails) {
        return argumentSet(name + (isEarly ? ", early" : ", late"), script, isEarly, fails);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void shouldFailTheMessageUnlessAFailureWasShown(ThrowingConsumer<Publishes> script, boolean isEarly, boolean fails)
            throws Exception {
        streams.updateStream(stream("OUT", "out.>").maximumMessageSize(1_000).build());
        Executor held = task -> answers.thenRunAsync(task, each -> new Thread(each).start());
        JetStreamTemplate template =
                new JetStreamTemplate(connections, new PayloadConverters(), LIMIT, SendObservations.NONE, held);
        Publishes listener = new Publishes(
                template,
                new ReactiveJetStreamTemplate(template, connections, new PayloadConverters()),
                script,
                isEarly);
        if (isEarly) {
            answer();
        }
        publish("order");

        try (ListenerContext context = start(beans -> beans.registerBean(Publishes.class, () -> listener))) {
            listener.returned.join();
            answer();
            awaitSettled();
        }

        assertThat(stored("DEAD")).hasSize(fails ? 1 : 0);
    }

    static class Publishes {
        final CompletableFuture<Boolean> returned = new CompletableFuture<>();
        final ReactiveJetStreamTemplate reactive;
        private final JetStreamOperations jetStream;
        private final ThrowingConsumer<Publishes> script;
        private final boolean isEarly;

        Publishes(
                JetStreamOperations jetStream,
                ReactiveJetStreamTemplate reactive,
                ThrowingConsumer<Publishes> script,
                boolean isEarly) {
            this.jetStream = jetStream;
            this.reactive = reactive;
            this.script = script;
            this.isEarly = isEarly;
        }

        @JetStreamListener(stream = "IN", consumer = "c", deadLetter = "dead.c", maxAttempts = "1")
        void on(String order) {
            catchThrowable(() -> script.acceptThrows(this));
            if (isEarly) {
                reactive.publish("out.a", "behind all others").block();
            }
            returned.complete(true);
        }

        CompletableFuture<PublishAck> good() {
            return settled(jetStream.publishAsync("out.a", "good"));
        }

        CompletableFuture<PublishAck> bad() {
            return settled(jetStream.publishAsync("out.a", TOO_LARGE));
        }

        CompletableFuture<PublishAck> badWithKey() {
            return settled(jetStream.publishAsync("out.a", "key", TOO_LARGE));
        }

        Mono<PublishAck> badMono() {
            return reactive.publish("out.a", TOO_LARGE);
        }

        private CompletableFuture<PublishAck> settled(CompletableFuture<PublishAck> future) {
            await().until(() -> !isEarly || future.isDone());
            return future;
        }
    }
}
