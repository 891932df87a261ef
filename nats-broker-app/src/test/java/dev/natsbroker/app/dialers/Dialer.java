package dev.natsbroker.app.dialers;

import static dev.natsbroker.app.dialers.Certificates.AUTHORITY;
import static dev.natsbroker.app.dialers.Certificates.KEY;

import dev.natsbroker.app.doctor.DoctorCommand;
import dev.natsbroker.app.migrate.MigrateCommand;
import dev.natsbroker.app.rebalance.RebalanceCommand;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.log.Severity;
import dev.natsbroker.broker.log.Syslog;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/**
 * Each place that opens a connection, configured as a user does. The binder, capture and the other Spring modules have no row, because they
 * use the starter's connections. The image has no health check, and the chart's probes are requests of the kubelet.
 */
enum Dialer {
    STARTER(Protocol.CLIENT),
    STARTER_OVER_WEBSOCKET(Protocol.WEBSOCKET),
    ROUTE(Protocol.PEER),
    GATEWAY(Protocol.PEER),
    LEAF(Protocol.LEAF),
    LEAF_OVER_WEBSOCKET(Protocol.WEBSOCKET),
    /** The address is the hub's. */
    LEAF_THROUGH_PROXY(Protocol.LEAF),
    /** The address is the proxy's. */
    LEAF_TO_PROXY(Protocol.PROXY),
    ACCOUNT_RESOLVER(Protocol.HTTP),
    OCSP(Protocol.HTTP),
    SYSLOG(Protocol.SYSLOG),
    MIGRATE(Protocol.CLIENT),
    REBALANCE(Protocol.CLIENT),
    DOCTOR(Protocol.CLIENT),
    DOCTOR_OVER_HTTP(Protocol.HTTP);

    final Protocol protocol;

    Dialer(Protocol protocol) {
        this.protocol = protocol;
    }

    boolean canTurnCheckOff() {
        return switch (this) {
            case OCSP, MIGRATE, REBALANCE, DOCTOR, DOCTOR_OVER_HTTP -> false;
            default -> true;
        };
    }

    /** The first thing that the server must receive, in the words of {@link RecordingServer}. */
    String request(Address address) {
        String folder = address.path.replaceFirst("/?$", "/");
        String page = address.path.isEmpty() ? "/" : address.path;
        return switch (this) {
            case STARTER_OVER_WEBSOCKET -> "GET " + page;
            case LEAF_OVER_WEBSOCKET -> "GET " + folder + "leafnode";
            case ACCOUNT_RESOLVER -> "GET " + folder;
            case OCSP -> "POST " + page;
            case DOCTOR_OVER_HTTP -> "GET " + folder + "findingsz";
            case LEAF_TO_PROXY -> "CONNECT hub.test:7422";
            case SYSLOG -> RecordingServer.LOG_LINE;
            default -> RecordingServer.LOGIN;
        };
    }

    /** Connects, or begins to. Closing the result stops that. */
    AutoCloseable dial(String url, Tls tls, int proxyPort) throws IOException, InterruptedException {
        String block = tls == Tls.OFF
                ? ""
                : "tls { cert_file: %s, key_file: %s, ca_file: %s, timeout: 30, insecure: %s }"
                        .formatted(Certificates.RIGHT, KEY, AUTHORITY, tls == Tls.CHECK_OFF);
        return switch (this) {
            case STARTER, STARTER_OVER_WEBSOCKET -> application(url, tls);
            case ROUTE -> server("cluster { name: a, port: -1, routes: ['%s'], %s }".formatted(url, block));
            case GATEWAY ->
                server("gateway { name: a, port: -1, gateways: [{ name: b, url: '%s' }], %s }".formatted(url, block));
            case LEAF, LEAF_OVER_WEBSOCKET -> leaf(url, block);
            case LEAF_THROUGH_PROXY -> leaf(url, "proxy { url: 'http://localhost:" + proxyPort + "' }, " + block);
            case LEAF_TO_PROXY -> leaf("nats://hub.test", "proxy { url: '" + url + "' }");
            case ACCOUNT_RESOLVER ->
                server("trusted_keys: [%s], resolver: 'URL(%s)', %s"
                        .formatted(
                                NKey.randomPublicKey(NKey.Type.OPERATOR, new Random(1)),
                                url,
                                block.replace("tls {", "resolver_tls {")));
            case OCSP ->
                server("ocsp { mode: always }, tls { cert_file: %s, key_file: %s, ca_file: %s }"
                        .formatted(Certificates.withResponder(url), KEY, AUTHORITY));
            case SYSLOG -> log(url);
            case MIGRATE, REBALANCE, DOCTOR, DOCTOR_OVER_HTTP -> command(url, tls);
        };
    }

    private static AutoCloseable application(String url, Tls tls) {
        var application = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties("spring.main.banner-mode=off", "nats.servers=" + url);
        if (tls != Tls.OFF) {
            application.properties(
                    "nats.ssl.bundle=nats", "spring.ssl.bundle.pem.nats.truststore.certificate=file:" + AUTHORITY);
        }
        if (tls == Tls.CHECK_OFF) {
            application.properties("nats.ssl.verify-hostname=false");
        }
        return application.run();
    }

    private static AutoCloseable leaf(String url, String more) {
        return server("leafnodes { remotes: [{ url: '%s', %s }] }".formatted(url, more));
    }

    private static AutoCloseable server(String config) {
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("listen: '127.0.0.1:-1'\n" + config, BrokerOptions.defaults())
                .options());
    }

    private static AutoCloseable log(String url) throws IOException {
        Syslog syslog = Syslog.remote(url, InstantSource.system(), System::nanoTime);
        syslog.write(Severity.INFO, RecordingServer.LOG_LINE);
        return syslog::close;
    }

    private AutoCloseable command(String url, Tls tls) {
        List<String> flags = new ArrayList<>();
        for (String flag : this == MIGRATE ? List.of("--from", "--to") : List.of("--server")) {
            flags.addAll(tls == Tls.OFF ? List.of(flag, url) : List.of(flag, url, flag + "-tlsca", AUTHORITY));
        }
        var command = new FutureTask<>(() -> switch (this) {
            case MIGRATE -> new MigrateCommand(System.out, System.out::println).run(flags);
            case REBALANCE -> new RebalanceCommand(System.out, System.out::println).run(flags);
            case DOCTOR -> new DoctorCommand(System.out, System.out::println).run(flags);
            default -> new DoctorCommand(System.out, System.out::println).run(List.of("--monitor", url));
        });
        new Thread(command, "command").start();
        return () -> command.cancel(true); // or it waits ten seconds for an answer to its login
    }

    @ImportAutoConfiguration({SslAutoConfiguration.class, NatsAutoConfiguration.class})
    static class Application {}
}
