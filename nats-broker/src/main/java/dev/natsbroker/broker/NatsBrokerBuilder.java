package dev.natsbroker.broker;

import dev.natsbroker.broker.auth.OpenPorts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Slf4jLog;
import dev.natsbroker.broker.server.BrokerRuntime;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.Interceptors;
import dev.natsbroker.broker.server.service.Machine;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.ChannelInterceptor;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** Builds a broker with custom dependencies. Not thread-safe. */
public final class NatsBrokerBuilder {
    /** With a shorter timeout, a follower would vote for another server while its leader's lease is still valid. */
    private static final Duration ELECTION_TIMEOUT_MIN = Duration.ofMillis(400);

    private BrokerOptions options = BrokerOptions.defaults();
    private BrokerClock clock = BrokerClock.system();
    private @Nullable RandomGenerator random;
    private @Nullable ServerLog log;
    private Disk disk = Disk.system();
    private Interceptors interceptors = Interceptors.NONE;
    private @Nullable Duration electionTimeout;
    private @Nullable Runnable reload;
    private @Nullable Function<ConfigFiles, BrokerOptions> reader;
    private boolean isStandalone;

    NatsBrokerBuilder() {}

    /** The options; the defaults listen on port 4222. A port with neither a login nor a configured host listens on the loopback address. */
    public NatsBrokerBuilder options(BrokerOptions newOptions) {
        this.options = newOptions;
        return this;
    }

    /** The source of time; the system's by default. */
    public NatsBrokerBuilder clock(BrokerClock newClock) {
        this.clock = newClock;
        return this;
    }

    /** The random source, which must be thread-safe; a secure one by default. */
    public NatsBrokerBuilder random(RandomGenerator newRandom) {
        this.random = newRandom;
        return this;
    }

    /** Where the operational log goes; to SLF4J by default. */
    public NatsBrokerBuilder log(ServerLog newLog) {
        this.log = newLog;
        return this;
    }

    /** The file layer for JetStream storage; the system's by default. */
    public NatsBrokerBuilder disk(Disk newDisk) {
        this.disk = newDisk;
        return this;
    }

    /**
     * Overrides the {@linkplain dev.natsbroker.broker.config.JetStreamKeys#ELECTION_TIMEOUT election timeout} of the options. It may be
     * shorter than they allow, which speeds up cluster tests; then use the same value on all servers of the cluster.
     *
     * @throws IllegalArgumentException if it is less than 400 ms
     */
    public NatsBrokerBuilder electionTimeout(Duration timeout) {
        if (timeout.compareTo(ELECTION_TIMEOUT_MIN) < 0) {
            throw new IllegalArgumentException("The election timeout is " + timeout.toMillis() + " ms: use "
                    + ELECTION_TIMEOUT_MIN.toMillis() + " ms or more");
        }
        this.electionTimeout = timeout;
        return this;
    }

    /**
     * Sets the action that reloads the configuration on a request in the system account ({@code $SYS.REQ.SERVER.<id>.RELOAD}); without one,
     * such requests are rejected.
     *
     * @param newReload ends with {@link NatsBroker#reload}, or fails with an {@link IllegalArgumentException} that says why not
     */
    public NatsBrokerBuilder reloadOnRequest(Runnable newReload) {
        this.reload = newReload;
        return this;
    }

    /**
     * Says how the next start would read the options from their files, so that the findings can tell whether it would fail.
     *
     * @param newReader fails with an {@link IllegalArgumentException} if the files have an error
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public NatsBrokerBuilder optionsReader(Function<ConfigFiles, BrokerOptions> newReader) {
        this.reader = newReader;
        return this;
    }

    /**
     * Gives the ports nats-server's default hosts, which are all interfaces even without a login.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public NatsBrokerBuilder standalone() {
        this.isStandalone = true;
        return this;
    }

    /**
     * Intercepts client connections, for tests; none by default.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public NatsBrokerBuilder intercept(ChannelInterceptor channels) {
        this.interceptors = new Interceptors(channels, interceptors.jetStream());
        return this;
    }

    /**
     * Intercepts messages between JetStream and the clients, for tests; none by default.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public NatsBrokerBuilder intercept(JetStreamInterceptor jetStream) {
        this.interceptors = new Interceptors(interceptors.channels(), jetStream);
        return this;
    }

    /**
     * Runs the startup checks, including certificates and keys, without opening a port or the store.
     *
     * @throws BrokerStartException if a broker could not start with the options; the message says why
     */
    public void check() {
        try {
            BrokerRuntime.check(options, environment());
        } catch (IllegalArgumentException e) {
            throw new BrokerStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Why a broker with these options cannot apply all of {@code wanted} by a reload; empty if it can.
     *
     * @throws IllegalArgumentException if a start would refuse one of them
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public List<String> restartReasons(BrokerOptions wanted) {
        return BrokerRuntime.restartReasons(options, wanted, environment());
    }

    /**
     * Starts the broker.
     *
     * @throws BrokerStartException if options contradict each other, a port cannot be opened or a file cannot be read
     */
    public NatsBroker start() {
        try {
            Environment environment = environment();
            BrokerOptions given = options;
            BrokerOptions started = isStandalone
                    ? given
                    : OpenPorts.onLoopback(given, host -> environment.log().info(OpenPorts.advice(host)));
            BrokerRuntime runtime = new BrokerRuntime(started, environment, reader);
            runtime.start(reload);
            return new NatsBroker(
                    runtime,
                    isStandalone ? UnaryOperator.identity() : next -> OpenPorts.forReload(next, given, started));
        } catch (IllegalArgumentException | BindFailedException | IOException e) {
            throw new BrokerStartException(String.valueOf(e.getMessage()), e);
        }
    }

    private Environment environment() {
        return new Environment(
                clock,
                random == null ? new SecureRandom() : random,
                log == null ? new Slf4jLog() : log,
                disk,
                new Machine(electionTimeout),
                interceptors);
    }
}
