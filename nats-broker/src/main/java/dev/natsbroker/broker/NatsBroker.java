package dev.natsbroker.broker;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.server.BrokerRuntime;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A NATS server inside this JVM.
 *
 * <pre>{@code
 * try (NatsBroker broker = NatsBroker.start(BrokerOptions.builder().host("127.0.0.1").port(0).build())) {
 *     Connection nats = Nats.connect(broker.clientUri().toString());
 * }
 * }</pre>
 *
 * <p>Many brokers can run in one JVM: there is no static state, and no thread is left when {@link #stop()} returns. All methods
 * are thread-safe.
 */
public final class NatsBroker implements AutoCloseable {
    private final BrokerRuntime runtime;
    private final BrokerView view;
    private final UnaryOperator<BrokerOptions> withHosts;

    NatsBroker(BrokerRuntime runtime, UnaryOperator<BrokerOptions> withHosts) {
        this.withHosts = withHosts;
        this.runtime = runtime;
        this.view = runtime.view();
    }

    /**
     * Starts a broker with these options; it accepts clients when this returns.
     *
     * @throws BrokerStartException if options contradict each other, a port cannot be opened or a file cannot be read
     */
    public static NatsBroker start(BrokerOptions options) {
        return builder().options(options).start();
    }

    /** Returns a builder for a broker with a custom clock, random source or log. */
    public static NatsBrokerBuilder builder() {
        return new NatsBrokerBuilder();
    }

    /** The address that clients connect to. */
    public String host() {
        return address().getAddress().getHostAddress();
    }

    /** The port that clients connect to. */
    public int port() {
        return address().getPort();
    }

    /** The URL of the web console for a browser on this machine, e.g. {@code http://127.0.0.1:8280}; null if it is not enabled. */
    public @Nullable URI consoleUri() {
        InetSocketAddress address = view.consoleAddress();
        if (address == null) {
            return null;
        }
        String scheme = options().consoleTls() == null ? "http" : "https";
        return URI.create(scheme + "://" + reachableHost(address) + ":" + address.getPort());
    }

    /** The URL that WebSocket clients of this machine connect to, e.g. {@code ws://127.0.0.1:8080}; null without a port for them. */
    public @Nullable URI webSocketUri() {
        InetSocketAddress address = view.webSocketAddress();
        if (address == null) {
            return null;
        }
        String scheme = options().webSocket().tls() == null ? "ws" : "wss";
        return URI.create(scheme + "://" + reachableHost(address) + ":" + address.getPort());
    }

    /**
     * The port that MQTT clients connect to.
     *
     * @throws IllegalStateException if MQTT is not enabled
     */
    public int mqttPort() {
        InetSocketAddress address = view.mqttAddress();
        if (address == null) {
            throw new IllegalStateException("MQTT is not enabled: set the port of mqtt, to -1 for a random one");
        }
        return address.getPort();
    }

    /** The route URL for other servers on this machine, e.g. {@code nats://127.0.0.1:6222}; null without a cluster. */
    public @Nullable URI clusterUri() {
        return uriOf(ServersView::clusterAddress);
    }

    /** The URL that leaf nodes of this machine connect to, e.g. {@code nats://127.0.0.1:7422}; null without a port for them. */
    public @Nullable URI leafNodeUri() {
        return uriOf(ServersView::leafNodeAddress);
    }

    /** The gateway URL for other clusters on this machine, e.g. {@code nats://127.0.0.1:7222}; null without a super-cluster. */
    public @Nullable URI gatewayUri() {
        return uriOf(ServersView::gatewayAddress);
    }

    private @Nullable URI uriOf(Function<ServersView, @Nullable InetSocketAddress> port) {
        ServersView servers = view.servers();
        InetSocketAddress address = servers == null ? null : port.apply(servers);
        return address == null ? null : URI.create("nats://" + reachableHost(address) + ":" + address.getPort());
    }

    private InetSocketAddress address() {
        return view.clientAddress();
    }

    /** The URL that clients of this machine connect to, e.g. {@code nats://127.0.0.1:4222}. */
    public URI clientUri() {
        String scheme = options().tls() == null ? "nats" : "tls";
        return URI.create(scheme + "://" + reachableHost(address()) + ":" + port());
    }

    private static String reachableHost(InetSocketAddress address) {
        if (address.getAddress().isAnyLocalAddress()) {
            return "127.0.0.1";
        }
        String host = address.getAddress().getHostAddress();
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    /** The server's id as clients see it in INFO: a public key, new for every start. */
    public String serverId() {
        return view.serverId();
    }

    /** The current options. */
    public BrokerOptions options() {
        return view.options();
    }

    /** The HTTP monitoring server, or null if there is none. */
    public @Nullable MonitoringServer monitoring() {
        return runtime.monitoring();
    }

    /** The read-only view of this broker for monitoring. */
    public BrokerView view() {
        return view;
    }

    /**
     * Applies the differences between {@code newOptions} and the current options without closing connections.
     *
     * @throws IllegalArgumentException if something changed that cannot change while the broker runs; nothing is applied then, and
     *     the broker has a finding until a reload succeeds
     */
    public void reload(BrokerOptions newOptions) {
        reloadFrom(() -> newOptions);
    }

    /**
     * Like {@link #reload}, but the findings also tell if {@code source} fails with an {@link IllegalArgumentException}.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void reloadFrom(Supplier<BrokerOptions> source) {
        runtime.reload(() -> withHosts.apply(source.get()));
    }

    /**
     * Enters lame duck mode: stops accepting clients, notifies the connected ones and closes them gradually over the configured duration, then
     * stops the broker. Returns immediately. Idempotent.
     */
    public void enterLameDuckMode() {
        runtime.enterLameDuckMode();
    }

    /** Whether clients are accepted. */
    public boolean isRunning() {
        return view.isRunning();
    }

    /** Stops immediately and closes all client connections. Idempotent. */
    public void stop() {
        runtime.stop();
    }

    /** Waits until the broker has stopped, at most {@code timeout}; null waits without limit. Returns whether it has stopped. */
    public boolean awaitStopped(@Nullable Duration timeout) throws InterruptedException {
        return runtime.awaitStopped(timeout);
    }

    /** The same as {@link #stop()}. */
    @Override
    public void close() {
        stop();
    }
}
