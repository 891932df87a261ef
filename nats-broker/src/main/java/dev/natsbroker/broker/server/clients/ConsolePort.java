package dev.natsbroker.broker.server.clients;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConsoleOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.console.ConsoleFiles;
import dev.natsbroker.broker.console.ConsoleSite;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.ClientAddresses;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The port of the web console: its page, and a WebSocket for NATS clients only. */
public final class ConsolePort implements Service {
    /** Includes the download of a file over a slow link. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final ConsoleFiles files;
    private final WebSocketListener listener;
    private final BooleanSupplier requiresSecret;
    private final ServerLog log;

    private ConsolePort(ServerContext server, @Nullable TlsSetup tls, BooleanSupplier requiresSecret) {
        this.files = readFiles();
        this.listener = bind(server, tls);
        this.requiresSecret = requiresSecret;
        this.log = server.log();
    }

    /** @param tls null for plaintext */
    public static ConsolePort open(
            ServerContext server, @Nullable TlsSetup tls, Supplier<ConnectionAdmission> admission) {
        BrokerOptions options = server.options();
        ConsolePort port = new ConsolePort(server, tls, () -> admission.get().consoleRequiresSecret());
        port.listener.serveConsole(port.siteOf(options));
        server.log()
                .info("Serving the console on " + (tls == null ? "http" : "https") + "://"
                        + ClientAddresses.withPort(
                                options.consoleHost(), port.address().getPort()));
        if (tls == null
                && !options.console().noTls()
                && !port.address().getAddress().isLoopbackAddress()) {
            server.log()
                    .warn(
                            "The console has no TLS, so passwords cross the network in plaintext: set its tls, or no_tls behind a proxy");
        }
        return port;
    }

    private static ConsoleFiles readFiles() {
        try {
            return new ConsoleFiles(ConsoleFiles.class.getClassLoader());
        } catch (IOException e) {
            throw BindFailedException.ofConsole(String.valueOf(e.getMessage()), e);
        }
    }

    private static WebSocketListener bind(ServerContext server, @Nullable TlsSetup tls) {
        ConsoleOptions console = server.options().console();
        WebSocketOptions socket = WebSocketOptions.builder()
                .host(server.options().consoleHost())
                .port(console.port())
                .handshakeTimeout(REQUEST_TIMEOUT)
                .build();
        try {
            return WebSocketListener.bind(
                    socket,
                    server.network(),
                    server.view().clients(),
                    server.log(),
                    tls,
                    server.environment().interceptors().channels());
        } catch (BindFailedException e) {
            throw BindFailedException.ofConsole(socket.host(), Math.max(0, socket.port()), e);
        }
    }

    private ConsoleSite siteOf(BrokerOptions options) {
        return new ConsoleSite(files, options, requiresSecret, log);
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return listener.address();
    }

    @Override
    public void start() {
        listener.accept();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        ConsoleSite site = siteOf(next.options());
        return () -> {
            listener.useTls(next.consoleTls());
            listener.serveConsole(site);
        };
    }

    @Override
    public void stopAccepting() {
        listener.close();
    }
}
