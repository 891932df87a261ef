package dev.natsbroker.broker.console;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConsoleOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.ClientAddresses;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The port of the web console: its page, and a WebSocket for NATS clients only. */
final class ConsolePort implements Part.Running {
    /** Includes the download of a file over a slow link. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final String FAILURE = "Can't start the console";

    private final ConsoleFiles files;
    private final WebSocketListener listener;
    private final BooleanSupplier requiresSecret;
    private final ServerLog log;

    ConsolePort(Part.Setup setup) {
        BrokerOptions options = setup.server().options();
        boolean isPlain = setup.tls() == null;
        files = readFiles();
        listener = bind(setup.server(), setup.tls());
        requiresSecret = () -> setup.admission().get().consoleRequiresSecret();
        log = setup.server().log();
        listener.serveConsole(siteOf(options));
        log.info("Serving the console on " + (isPlain ? "http" : "https") + "://"
                + ClientAddresses.withPort(options.consoleHost(), address().getPort()));
        if (isPlain && !options.console().noTls() && !address().getAddress().isLoopbackAddress()) {
            log.warn(
                    "The console has no TLS, so passwords cross the network in plaintext: set its tls, or no_tls behind a proxy");
        }
    }

    private static ConsoleFiles readFiles() {
        try {
            return new ConsoleFiles(ConsoleFiles.class.getClassLoader());
        } catch (IOException e) {
            throw new BindFailedException(FAILURE + ": " + e.getMessage(), e);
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
            throw BindFailedException.of(FAILURE, socket.host(), Math.max(0, socket.port()), e);
        }
    }

    private ConsoleSite siteOf(BrokerOptions options) {
        return new ConsoleSite(files, options, requiresSecret, log);
    }

    @Override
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
            listener.useTls(next.partsTls().get(ConsolePart.NAME));
            listener.serveConsole(site);
        };
    }

    @Override
    public void stopAccepting() {
        listener.close();
    }
}
