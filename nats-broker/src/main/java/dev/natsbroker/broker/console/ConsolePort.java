package dev.natsbroker.broker.console;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConsoleOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.clients.Settings;
import dev.natsbroker.broker.server.service.ClientAddresses;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.system.SystemServices;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The port of the web console: its page, and a WebSocket for NATS clients only. */
final class ConsolePort implements Part.Running {
    /** Includes the download of a file over a slow link. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final String FAILURE = "Can't start the console";

    private final ConsoleFiles files;
    private final WebSocketListener listener;
    private final BrokerView view;
    private final Supplier<ConnectionAdmission> admission;
    private final ServerLog log;

    ConsolePort(Part.Setup setup) {
        BrokerOptions options = setup.server().options();
        boolean isPlain = setup.tls() == null;
        files = readFiles();
        listener = bind(setup.server(), setup.tls());
        view = setup.server().view();
        admission = setup.admission();
        log = setup.server().log();
        listener.serveConsole(siteOf(options));
        serveRequests(setup.system());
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
            return new WebSocketListener(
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

    private void serveRequests(SystemServices services) {
        Account system = view.accounts().systemAccount();
        if (system != null) {
            History history = new History(services.context());
            services.add(history);
            history.start();
            new ConsoleRelay(services, system).start();
        }
    }

    /** INFO lists no other servers, because the page may only connect to its own origin. */
    @Override
    public void configureClients() {
        BrokerOptions options = view.options();
        BrokerOptions applied =
                options.toBuilder().tls(options.consoleTls()).allowNonTls(false).build();
        LoginRequirements login = admission.get().requirementsOfConsole();
        ServerInfo info = Settings.info(view, applied, options.consoleHost(), address(), login, List.of());
        view.clients().configureConsole(Settings.of(applied, info));
    }

    private ConsoleSite siteOf(BrokerOptions options) {
        return new ConsoleSite(files, options, () -> admission.get().consoleRequiresSecret(), log);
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
