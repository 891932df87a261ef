package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.EngineOptions;
import dev.natsbroker.broker.config.MonitorOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.MalformedRequests;
import dev.natsbroker.broker.transport.OpenSockets;
import dev.natsbroker.broker.transport.TlsSetup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.SslProvider;

/**
 * Serves {@link Pages} over HTTP or HTTPS, on a thread of its own so that slow HTTP readers never delay NATS clients. Paths that are not
 * NATS's own go to the attached handler, or get status 404 without one. Thread-safe.
 */
@API(status = API.Status.STABLE)
public final class MonitoringServer implements AutoCloseable {
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    /** A browser keeps its connection that long between two requests. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);
    /** The timeout between two reads of a request. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private static final int REQUEST_LINE_MAX = 16 << 10;
    private static final int HEADERS_MAX = 64 << 10;

    private final MonitoringHandler handler;
    private final LoopResources loops;
    private final DisposableServer server;
    private final OpenSockets connections;
    /** Null for HTTP. */
    private final @Nullable AtomicReference<SslProvider> tls;

    private MonitoringServer(
            MonitoringHandler handler,
            LoopResources loops,
            DisposableServer server,
            OpenSockets connections,
            @Nullable AtomicReference<SslProvider> tls) {
        this.handler = handler;
        this.loops = loops;
        this.server = server;
        this.connections = connections;
        this.tls = tls;
    }

    /**
     * Listens on the port that the broker's {@link MonitorOptions} name.
     *
     * @throws BindFailedException if the port cannot be opened, or HTTPS is configured without a certificate
     */
    public static MonitoringServer start(BrokerView view, ServerLog log, Pages.Factory pages) {
        BrokerOptions options = view.options();
        MonitorOptions monitor = options.monitor();
        boolean secure = monitor.httpsPort() != 0;
        if (secure && monitor.httpPort() != 0) {
            throw BindFailedException.ofMonitoring(
                    "can't specify both HTTP (" + monitor.httpPort() + ") and HTTPs (" + monitor.httpsPort()
                            + ") ports",
                    null);
        }
        int port = Math.max(0, secure ? monitor.httpsPort() : monitor.httpPort());
        MonitoringHandler handler = new MonitoringHandler(view, log, pages);
        OpenSockets connections = new OpenSockets();
        HttpServer http = http(options.monitorHost(), port)
                .doOnChannelInit(connections.tracker())
                .handle(handler::handle);
        AtomicReference<SslProvider> tls = secure ? new AtomicReference<>(providerOf(options.tls())) : null;
        HttpServer secured = tls == null ? http : secured(http, tls);
        LoopResources loops = LoopResources.create("nats-monitor", 1, true);
        boolean preferNative = options.engine().transport() != EngineOptions.Transport.NIO;
        try {
            DisposableServer bound = secured.runOn(loops, preferNative).bindNow(BIND_TIMEOUT);
            new AcceptGuard(AcceptGuard.Kind.MONITORING, () -> secure, log).addTo(bound);
            MonitoringServer server = new MonitoringServer(handler, loops, bound, connections, tls);
            log.info("Starting " + (secure ? "https" : "http") + " monitor on "
                    + hostAndPort(options.monitorHost(), server.address().getPort()));
            return server;
        } catch (RuntimeException e) {
            stop(loops);
            throw BindFailedException.ofMonitoring(options.monitorHost(), port, e);
        }
    }

    private static HttpServer http(String host, int port) {
        return HttpServer.create()
                .bindAddress(() -> new InetSocketAddress(host, port))
                .doOnChannelInit(MalformedRequests.rejected())
                .idleTimeout(IDLE_TIMEOUT)
                .readTimeout(READ_TIMEOUT)
                .httpRequestDecoder(decoder ->
                        decoder.maxInitialLineLength(REQUEST_LINE_MAX).maxHeaderSize(HEADERS_MAX));
    }

    private static SslProvider providerOf(@Nullable TlsOptions tls) {
        if (tls == null) {
            throw BindFailedException.ofMonitoring("TLS cert and key required for HTTPS", null);
        }
        return SslProvider.builder().sslContext(TlsSetup.httpsContext(tls)).build();
    }

    /** The mapping is asked for each connection, with or without a server name, and so finds a renewed certificate. */
    private static HttpServer secured(HttpServer http, AtomicReference<SslProvider> tls) {
        return http.secure(spec -> spec.sslContext(
                                Objects.requireNonNull(tls.get()).getSslContext())
                        .setSniAsyncMappings((name, promise) -> promise.setSuccess(tls.get())))
                .doOnChannelInit(TlsSetup.httpsGuard());
    }

    /**
     * Loads the certificate of a reload, and returns the action that gives it to new connections.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public Runnable prepareReload(BrokerOptions next) {
        AtomicReference<SslProvider> present = tls;
        if (present == null || next.tls() == null) {
            return () -> {};
        }
        SslProvider renewed = providerOf(next.tls());
        return () -> present.set(renewed);
    }

    private static String hostAndPort(String host, int port) {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]:" + port : host + ":" + port;
    }

    /**
     * Hands requests for paths that are not NATS's own to {@code fallback}, for instance to the management endpoints of the
     * application around the broker. Replaces what was attached before.
     */
    public void attach(
            BiFunction<? super HttpServerRequest, ? super HttpServerResponse, ? extends Publisher<Void>> fallback) {
        attach("/", fallback);
    }

    /**
     * Hands requests for {@code path} and the paths below it to {@code fallback}, unless NATS has a page there. Replaces what was attached
     * before, whatever its path.
     */
    public void attach(
            String path,
            BiFunction<? super HttpServerRequest, ? super HttpServerResponse, ? extends Publisher<Void>> fallback) {
        handler.attach(path, fallback);
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.address();
    }

    /** Closes the port and all connections, and waits for the thread to terminate. */
    @Override
    public void close() {
        server.disposeNow(CLOSE_TIMEOUT);
        connections.closeAll();
        stop(loops);
    }

    private static void stop(LoopResources loops) {
        loops.disposeLater(Duration.ZERO, CLOSE_TIMEOUT).block(CLOSE_TIMEOUT.plusSeconds(1));
    }
}
