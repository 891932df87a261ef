package dev.natsbroker.spring.signature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Crosses each {@link Signature} method of a subclass with each kind of listener, and with success and failure. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class SignatureContract {
    private static final String FAILURE = "cannot reach db.internal";

    @RegisterExtension
    final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Queue<String> seen = new ConcurrentLinkedQueue<>();
    private volatile boolean fails;
    private ListenerContext application;

    record Case(Method method, Signature signature, Kind kind, boolean fails) {
        String refusal() {
            boolean sendsNothing = kind == Kind.BATCH || kind == Kind.BUCKET;
            return signature.returnsMessages() && sendsNothing ? "would not be sent" : signature.refusal();
        }

        List<String> results() {
            return fails || kind == Kind.BATCH || kind == Kind.BUCKET ? List.of() : List.of(signature.sends());
        }

        @Override
        public String toString() {
            return method.getName() + " " + kind + (fails ? " fails" : " succeeds");
        }
    }

    /** The work of a listener, which each must do once. Returns the text of {@code value}, or throws if the case is a failure. */
    public final String work(@Nullable Object value) {
        seen.add(String.valueOf(value));
        if (fails) {
            throw new IllegalStateException(FAILURE);
        }
        return String.valueOf(value);
    }

    @BeforeAll
    final void start() {
        application = ListenerContext.start(
                nats,
                Map.of(),
                context -> context.registerBean(
                        NatsListenerContainerFactory.class, () -> ListenerContext.containerFactory(context)));
    }

    @AfterAll
    final void stop() {
        application.close();
    }

    final Stream<Case> cases() {
        return Stream.of(getClass().getDeclaredMethods())
                .filter(method -> !method.isSynthetic() && method.isAnnotationPresent(Signature.class))
                .sorted(Comparator.comparing(Method::getName))
                .flatMap(method -> casesOf(method, method.getAnnotation(Signature.class)));
    }

    private static Stream<Case> casesOf(Method method, Signature signature) {
        return Stream.of(signature.kinds())
                .flatMap(kind -> Stream.of(false, true).map(failing -> new Case(method, signature, kind, failing)))
                .filter(each -> !each.fails() || each.refusal().isEmpty());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    protected final void shouldDoWhatItSaysOrRefuseToStart(Case tried) throws Exception {
        seen.clear();
        fails = tried.fails();
        try (Trial trial = new Trial(nats.client(), application, tried.kind())) {
            if (tried.refusal().isEmpty()) {
                trial.listen(this, tried.method());
                trial.deliver(tried.signature());
                check(tried, trial);
            } else {
                assertThatThrownBy(() -> trial.listen(this, tried.method())).hasStackTraceContaining(tried.refusal());
            }
        }
    }

    private void check(Case tried, Trial trial) throws Exception {
        Signature signature = tried.signature();
        assertThat(trial.failures().stream().map(Throwable::getMessage).toList())
                .as("failures")
                .isEqualTo(tried.fails() ? List.of(FAILURE) : List.of());
        assertThat(seen).as("work").containsExactly(signature.sees());
        assertThat(trial.sent()).as("results").isEqualTo(tried.results());
        if (!signature.warning().isEmpty()) {
            assertThat(log.lines()).anyMatch(line -> line.contains(signature.warning()));
        }
    }
}
