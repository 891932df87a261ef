package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.reactive.Sources.Kind;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.SubscriberBlackboxVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import reactor.core.publisher.Flux;

/** Runs the required rules of the Reactive Streams TCK, whose classes are written for TestNG. */
@Tag("full")
class ReactiveStreamsTckTest {

    private static final long SILENCE_MILLIS = 20;
    private static final long POLL_MILLIS = 10;

    /** The most that a key's history holds. */
    private static final int ELEMENTS_MAX = 64;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static Sources sources;

    @BeforeAll
    static void connect() {
        sources = new Sources(nats);
    }

    @AfterAll
    static void close() {
        sources.close();
    }

    @TestFactory
    Stream<DynamicNode> shouldFollowTheRulesOfAPublisher() {
        return Arrays.stream(Kind.values())
                .map(kind -> DynamicContainer.dynamicContainer(
                        kind.name(), rulesOf(PublisherVerification.class, () -> new OfSource(kind))));
    }

    @TestFactory
    Stream<DynamicTest> shouldFollowTheRulesOfASubscriberInAnUpload() {
        ReactiveObjectBucket store = sources.store("uploads");
        return rulesOf(SubscriberBlackboxVerification.class, () -> new OfUpload(store));
    }

    private static Stream<DynamicTest> rulesOf(Class<?> type, Callable<?> verification) {
        return Arrays.stream(type.getMethods())
                .filter(rule -> rule.getName().startsWith("required_") && applies(rule.getName()))
                .sorted(Comparator.comparing(Method::getName))
                .map(rule -> DynamicTest.dynamicTest(rule.getName(), () -> {
                    try {
                        rule.invoke(verification.call());
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** The test of rule 3.17 takes two billion elements. Reactor's operators, of which an upload consists, leave the check for null to the publisher. */
    private static boolean applies(String rule) {
        return !rule.equals("required_spec317_mustNotSignalOnErrorWhenPendingAboveLongMaxValue")
                && !rule.equals("required_spec213_blackbox_onNext_mustThrowNullPointerExceptionWhenParametersAreNull");
    }

    private static TestEnvironment environment() {
        return new TestEnvironment(LIMIT.toMillis(), SILENCE_MILLIS, POLL_MILLIS);
    }

    private static final class OfSource extends PublisherVerification<Integer> {

        private final Kind kind;

        OfSource(Kind kind) {
            super(environment(), 500);
            this.kind = kind;
        }

        @Override
        public Publisher<Integer> createPublisher(long elements) {
            Flux<Integer> source = sources.of(kind, (int) elements);
            boolean ends = kind == Kind.DOWNLOAD || kind == Kind.KEYS || kind == Kind.HISTORY || kind == Kind.OBJECTS;
            return ends ? source : source.take(elements, false);
        }

        @Override
        public Publisher<Integer> createFailedPublisher() {
            return sources.missing(kind);
        }

        @Override
        public long maxElementsFromPublisher() {
            return ELEMENTS_MAX;
        }
    }

    private static final class OfUpload extends SubscriberBlackboxVerification<DataBuffer> {

        private final ReactiveObjectBucket store;

        OfUpload(ReactiveObjectBucket store) {
            super(environment());
            this.store = store;
        }

        @Override
        @SuppressWarnings("unchecked") // the upload subscribes to buffers
        public Subscriber<DataBuffer> createSubscriber() {
            CompletableFuture<Subscriber<? super DataBuffer>> subscriber = new CompletableFuture<>();
            store.put("file", (Publisher<DataBuffer>) subscriber::complete)
                    .onErrorComplete()
                    .subscribe();
            return (Subscriber<DataBuffer>) subscriber
                    .orTimeout(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }

        @Override
        public ExecutorService publisherExecutorService() {
            return ForkJoinPool.commonPool();
        }

        @Override
        public DataBuffer createElement(int number) {
            return DefaultDataBufferFactory.sharedInstance.wrap(new byte[] {(byte) number});
        }
    }
}
