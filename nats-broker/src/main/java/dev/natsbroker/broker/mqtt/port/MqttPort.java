package dev.natsbroker.broker.mqtt.port;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.TlsPort;
import dev.natsbroker.broker.monitoring.VitalSigns;
import dev.natsbroker.broker.mqtt.MqttServer;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.server.service.ClientAddresses;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.ClientListener;
import dev.natsbroker.broker.transport.TlsSetup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The port for MQTT clients, and the server of their sessions. */
final class MqttPort implements Part.Running {
    private final BrokerView view;
    private final MqttServer mqtt;
    private final ClientListener listener;
    private final List<Figure> figures = new ArrayList<>();

    MqttPort(Part.Setup setup) {
        MqttCounters counters = new MqttCounters();
        view = setup.server().view();
        mqtt = new MqttServer(
                view.clients(),
                new VitalSigns(view).agreedClock(),
                view.loops(),
                view::options,
                view.serverId(),
                counters);
        listener = bind(setup.server(), mqtt, setup.tls());
        if (setup.webSocket() != null) {
            setup.webSocket().acceptMqtt(mqtt::newConnection);
        }
        figures.add(new Figure("connections", "Open connections of MQTT clients", false, mqtt::connections, List.of()));
        for (MqttCounters.Event event : MqttCounters.Event.values()) {
            figures.add(
                    new Figure(event.meter, event.description, true, () -> (double) counters.get(event), event.tags()));
        }
        setup.server()
                .log()
                .info("Listening for MQTT clients on " + (setup.tls() == null ? "mqtt" : "tls") + "://"
                        + ClientAddresses.withPort(
                                view.options().mqtt().host(), listener.address().getPort()));
    }

    private static ClientListener bind(ServerContext server, MqttServer mqtt, @Nullable TlsSetup tls) {
        MqttOptions options = server.options().mqtt();
        int port = Math.max(0, options.port());
        try {
            return new ClientListener(
                    options.host(),
                    port,
                    server.network(),
                    mqtt::newConnection,
                    tls,
                    false,
                    server.environment().interceptors().channels(),
                    AcceptGuard.Kind.MQTT,
                    server.log());
        } catch (BindFailedException e) {
            throw BindFailedException.of("Unable to listen for MQTT connections", options.host(), port, e);
        }
    }

    @Override
    public InetSocketAddress address() {
        return listener.address();
    }

    @Override
    public Object varz() {
        MqttOptions options = view.options().mqtt();
        AuthorizationOptions authorization = options.authorization();
        TlsOptions tls = Objects.requireNonNullElse(options.tls(), TlsOptions.defaults());
        return new JsonObject()
                .with("host", options.host())
                .with("port", address().getPort())
                .withNonEmpty("no_auth_user", authorization.noAuthUser())
                .withNonEmpty("auth_timeout", seconds(authorization.timeout()))
                .withNonEmpty("tls_map", tls.verifyAndMap())
                .with("tls_timeout", seconds(tls.timeout()))
                .withNonEmpty("tls_pinned_certs", tls.pinnedCerts())
                .withNonEmpty("js_domain", options.jsDomain())
                .with("ack_wait", options.ackWait().toNanos())
                .with("max_ack_pending", options.maxAckPending())
                .withNonEmpty("tls_ocsp_peer_verify", tls.ocspPeer() != null)
                .withNonEmpty("tls_cert_not_after", view.credentials().expiryOf(TlsPort.MQTT));
    }

    private static double seconds(@Nullable Duration duration) {
        return duration == null ? 0 : duration.toNanos() / 1e9;
    }

    @Override
    public List<Figure> figures() {
        return figures;
    }

    @Override
    public void start() {
        mqtt.start();
        listener.accept();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return () -> listener.useTls(next.partsTls().get(MqttPart.NAME));
    }

    @Override
    public void stopAccepting() {
        listener.close();
    }

    /** Sessions are stored through JetStream, possibly that of another server. */
    @Override
    public void prepareStop() {
        mqtt.stop();
    }
}
