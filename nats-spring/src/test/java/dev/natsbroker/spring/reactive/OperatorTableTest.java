package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.reactive.Sources.Kind;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kotlinx.coroutines.reactive.ReactiveFlowKt;
import kotlinx.coroutines.reactor.ReactorFlowKt;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Crosses each source with the operators that applications use. */
@Tag("full")
class OperatorTableTest {

    private static final int COUNT = 60;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static Sources sources;
    private static int lastingSubscriptions;

    private final AtomicInteger overlaps = new AtomicInteger();

    @SuppressWarnings("ImmutableEnumChecker") // the operators have no state
    enum Operator {
        NEXT(numbers -> numbers.next().flux()),
        TAKE(numbers -> numbers.take(3)),
        TAKE_UNBOUNDED(numbers -> numbers.take(3, false)),
        TAKE_UNTIL(numbers -> numbers.takeUntil(number -> number % 7 == 6)),
        BLOCK_FIRST(numbers -> Flux.just(Objects.requireNonNull(numbers.blockFirst(LIMIT)))),
        TO_ITERABLE(numbers -> Flux.fromIterable(numbers.toIterable())),
        BUFFER(numbers -> numbers.buffer(7).concatMapIterable(batch -> batch)),
        BUFFER_TIMEOUT(
                numbers -> numbers.bufferTimeout(7, Duration.ofMillis(1), true).concatMapIterable(batch -> batch)),
        WINDOW(numbers -> numbers.window(7).concatMap(window -> window)),
        GROUP_BY(numbers -> numbers.groupBy(number -> number % 3).flatMap(group -> group)),
        FLAT_MAP(numbers -> numbers.flatMap(Operator::onAnotherThread, 8)),
        CONCAT_MAP(numbers -> numbers.concatMap(Operator::onAnotherThread)),
        SWITCH_MAP(numbers -> numbers.switchMap(Mono::just)),
        PUBLISH_ON(numbers -> numbers.publishOn(Schedulers.parallel())),
        LIMIT_RATE(numbers -> numbers.limitRate(5)),
        TIMEOUT(numbers -> numbers.timeout(LIMIT)),
        RETRY(numbers -> numbers.index(Operator::failAtTheFourth).retry(2).onErrorComplete(ArithmeticException.class)),
        REPEAT(numbers -> numbers.take(5, false).repeat(2)),
        SHARE(numbers -> numbers.share()),
        AS_FLOW(numbers -> ReactorFlowKt.asFlux(ReactiveFlowKt.asFlow(numbers)));

        private final UnaryOperator<Flux<Integer>> operator;

        Operator(UnaryOperator<Flux<Integer>> operator) {
            this.operator = operator;
        }

        private static Mono<Integer> onAnotherThread(int number) {
            return Mono.just(number).publishOn(Schedulers.parallel());
        }

        private static int failAtTheFourth(long index, int number) {
            if (index == 3) {
                throw new ArithmeticException("the fourth");
            }
            return number;
        }

        List<Integer> resultOf(Flux<Integer> numbers) {
            return Objects.requireNonNull(operator.apply(numbers).collectList().block(LIMIT));
        }
    }

    @BeforeAll
    static void connect() throws InterruptedException {
        sources = new Sources(nats);
        sources.connections.getConnection().request("$JS.API.INFO", null, LIMIT); // subscribes to the replies
        lastingSubscriptions = subscriptions();
    }

    private static int subscriptions() {
        long id = sources.connections.getConnection().getServerInfo().getClientId();
        return Objects.requireNonNull(nats.broker().view().clients().find(id))
                .snapshot(false)
                .subscriptions();
    }

    @AfterEach
    void assertThatNothingIsLeft() {
        assertThat(overlaps).as("concurrent signals").hasValue(0);
        await().untilAsserted(() -> {
            assertThat(subscriptions()).as("subscriptions").isEqualTo(lastingSubscriptions);
            assertThat(sources.connections.reactiveConsumers())
                    .extracting("members", InstanceOfAssertFactories.COLLECTION)
                    .isEmpty();
        });
    }

    /** Threads and the consumers of buckets end when they have been idle for some seconds. */
    @AfterAll
    static void assertThatNothingIsLeftLater() {
        await().untilAsserted(() -> assertThat(sources.temporaryConsumers()).isZero());
        sources.close();
        await().until(() -> Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .noneMatch(frame -> frame.getClassName().endsWith(".GrowingThreads")));
    }

    private static Stream<Arguments> cells(boolean ofQueues) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.isQueue() == ofQueues)
                .flatMap(kind -> Arrays.stream(Operator.values()).map(operator -> Arguments.of(kind, operator)));
    }

    static Stream<Arguments> queues() {
        return cells(true);
    }

    static Stream<Arguments> others() {
        return cells(false);
    }

    /** An operator that ends early is subscribed again. A job that had used up its five deliveries would never arrive. */
    @ParameterizedTest
    @MethodSource("queues")
    void shouldEmitEachJobOnce(Kind kind, Operator operator) {
        Queue<Integer> emitted = new ConcurrentLinkedQueue<>();
        Flux<Integer> jobs =
                serial(sources.of(kind, COUNT)).doOnNext(emitted::add).takeUntil(any -> emitted.size() == COUNT);

        while (emitted.size() < COUNT) {
            operator.resultOf(Flux.defer(() -> emitted.size() < COUNT ? jobs : Flux.empty()));
        }

        assertThat(emitted)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, COUNT).boxed().toList());
    }

    @ParameterizedTest
    @MethodSource("others")
    void shouldGiveTheResultOfAPlainFlux(Kind kind, Operator operator) {
        Flux<Integer> numbers = serial(sources.of(kind, COUNT)).takeUntil(number -> number == COUNT - 1);

        assertThat(operator.resultOf(numbers))
                .containsExactlyInAnyOrderElementsOf(operator.resultOf(Flux.range(0, COUNT)));
    }

    /** Counts the signals that a source sends while another thread is sending one. */
    private Flux<Integer> serial(Flux<Integer> source) {
        return Flux.from(actual -> source.subscribe(new Subscriber<Integer>() {
            private final ReentrantLock signalling = new ReentrantLock();

            private void signal(Runnable signal) {
                if (!signalling.tryLock()) {
                    overlaps.incrementAndGet();
                    signalling.lock();
                }
                try {
                    signal.run();
                } finally {
                    signalling.unlock();
                }
            }

            @Override
            public void onSubscribe(Subscription subscription) {
                actual.onSubscribe(subscription);
            }

            @Override
            public void onNext(Integer number) {
                signal(() -> actual.onNext(number));
            }

            @Override
            public void onError(Throwable failure) {
                signal(() -> actual.onError(failure));
            }

            @Override
            public void onComplete() {
                signal(actual::onComplete);
            }
        }));
    }
}
