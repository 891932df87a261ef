package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * JUnit extension that runs a broker on 127.0.0.1. Activate it with {@link EmbeddedNats}, or register it to build the options in code:
 *
 * <pre>{@code
 * @RegisterExtension
 * static NatsBrokerExtension nats = NatsBrokerExtension.builder()
 *         .options(options -> options.user("alice", "secret"))
 *         .build();
 * }</pre>
 *
 * <p>In a static field the broker lives as long as the tests of the class, in an instance field as long as each test. It has
 * stopped, with all its threads, when the class or the test is over. Faults that a test has not released are released after it.
 * @since 0.1.0
 */
public final class NatsBrokerExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    /** Scoped to this extension instance: a class may register several. */
    private final Namespace namespace = Namespace.create(NatsBrokerExtension.class, this);

    private final @Nullable BrokerOptions options;
    private final boolean virtualTime;
    private final int servers;
    private volatile @Nullable TestAccount current;

    /** Called by JUnit for {@link EmbeddedNats}. */
    NatsBrokerExtension() {
        this(null, false, 1);
    }

    private NatsBrokerExtension(@Nullable BrokerOptions options, boolean virtualTime, int servers) {
        this.options = options;
        this.virtualTime = virtualTime;
        this.servers = servers;
    }

    /** A builder for use with {@code @RegisterExtension}. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * The broker that was started last.
     *
     * @throws IllegalStateException before the first start
     */
    public NatsBroker broker() {
        return current().broker();
    }

    /**
     * Fault injection for the broker that was started last.
     *
     * @throws IllegalStateException before the first start
     */
    public NatsFaults faults() {
        return current().faults();
    }

    /**
     * Assertions for the broker that was started last.
     *
     * @throws IllegalStateException before the first start
     */
    public NatsAssertions assertions() {
        return current().assertions();
    }

    /**
     * The virtual clock of the broker that was started last.
     *
     * @throws IllegalStateException before the first start, and if the broker runs in real time
     */
    public NatsTestClock clock() {
        NatsTestClock clock = current().clock();
        if (clock == null) {
            throw new IllegalStateException("The broker runs in real time; call virtualTime(true) on the builder");
        }
        return clock;
    }

    private TestAccount current() {
        TestAccount account = current;
        if (account == null) {
            throw new IllegalStateException("The broker has not been started: "
                    + "it starts before the tests when this extension is in a field with @RegisterExtension");
        }
        return account;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        EmbeddedNats annotation = AnnotationSupport.findAnnotation(context.getRequiredTestClass(), EmbeddedNats.class)
                .orElse(null);
        if (options == null && annotation != null && !SpringTests.isOne(context)) {
            start(context, EmbeddedSettings.of(annotation).options(), annotation.virtualTime(), annotation.servers());
        } else {
            startUnlessRunning(context);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        startUnlessRunning(context);
    }

    private void startUnlessRunning(ExtensionContext context) {
        if (options != null && running(context) == null) {
            start(context, options, virtualTime, servers);
        } else if (options == null && !SpringTests.isOne(context) && running(context) == null) {
            start(context, EmbeddedSettings.DEFAULT.options(), false, 1);
        }
    }

    /** JUnit closes the resources in the store of a class or test when it completes. */
    private void start(ExtensionContext context, BrokerOptions brokerOptions, boolean virtual, int count) {
        TestAccount account = TestAccount.alone(brokerOptions, virtual, count, null);
        context.getStore(namespace).put(TestAccount.class, account);
        current = account;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        TestAccount account = account(context);
        if (account != null) {
            account.releaseFaults();
        }
    }

    private @Nullable TestAccount running(ExtensionContext context) {
        return context.getStore(namespace).get(TestAccount.class, TestAccount.class);
    }

    private @Nullable TestAccount account(ExtensionContext context) {
        // A Spring test may be nested in a class that has a broker without Spring.
        TestAccount ofSpring = options == null ? SpringTests.accountOf(context) : null;
        return ofSpring == null ? running(context) : ofSpring;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        boolean known = type == NatsBroker.class
                || type == NatsFaults.class
                || type == NatsAssertions.class
                || type == NatsTestClock.class;
        return known && !(options == null && SpringTests.resolves(parameter, context));
    }

    @Override
    public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        TestAccount account = account(context);
        if (account == null) {
            return null;
        }
        Class<?> type = parameter.getParameter().getType();
        if (type == NatsFaults.class) {
            return account.faults();
        }
        if (type == NatsAssertions.class) {
            return account.assertions();
        }
        return type == NatsTestClock.class ? requireClock(account) : account.broker();
    }

    private static NatsTestClock requireClock(TestAccount account) {
        NatsTestClock clock = account.clock();
        if (clock == null) {
            throw new ParameterResolutionException(
                    "The broker runs in real time, which a test cannot advance; use @EmbeddedNats(virtualTime = true)");
        }
        return clock;
    }

    /** Builder for the broker's options; the defaults are a free port on 127.0.0.1 and no JetStream. Not thread-safe. */
    public static final class Builder {
        private BrokerOptions options = EmbeddedSettings.local(0).build();
        private boolean virtualTime;
        private int servers = 1;

        private Builder() {}

        /** Customizes the options. */
        public Builder options(UnaryOperator<BrokerOptionsBuilder> change) {
            options = change.apply(options.toBuilder()).build();
            return this;
        }

        /**
         * Applies options in {@code nats.conf} syntax on top of the current ones.
         *
         * @throws dev.natsbroker.broker.config.conf.ConfigException if the text has errors
         */
        public Builder config(String text) {
            options = EmbeddedSettings.read(text, options);
            return this;
        }

        /** Enables JetStream with the given storage. */
        public Builder jetStream(JetStreamStore store) {
            return options(before -> EmbeddedSettings.withStore(before.jetStream(js -> js.enabled(false)), store));
        }

        /** Whether the broker uses virtual time, which stands still until a test advances it by {@link NatsTestClock#advance}. */
        public Builder virtualTime(boolean virtual) {
            virtualTime = virtual;
            return options(before -> EmbeddedSettings.withTime(before, virtual));
        }

        /** Sets the number of servers; more than one forms a cluster. */
        public Builder servers(int count) {
            servers = count;
            return this;
        }

        /** Builds the extension. */
        public NatsBrokerExtension build() {
            return new NatsBrokerExtension(options, virtualTime, servers);
        }
    }
}
