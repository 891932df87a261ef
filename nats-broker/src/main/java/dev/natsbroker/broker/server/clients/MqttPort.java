package dev.natsbroker.broker.server.clients;

import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.mqtt.MqttServer;
import dev.natsbroker.broker.server.service.ClientAddresses;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.ClientListener;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.WebSocketListener;
import org.jspecify.annotations.Nullable;

/** The port for MQTT clients, and the server of their sessions. */
public record MqttPort(MqttServer mqtt, ClientListener listener) implements Service {
    /** @param tls null for plaintext */
    public static MqttPort open(ServerContext server, @Nullable TlsSetup tls) {
        BrokerView view = server.view();
        MqttServer mqtt = new MqttServer(view.clients(), view.loops(), view::options, view.serverId());
        ClientListener listener = bind(server, mqtt, tls);
        server.log()
                .info("Listening for MQTT clients on " + (tls == null ? "mqtt" : "tls") + "://"
                        + ClientAddresses.withPort(
                                view.options().mqtt().host(), listener.address().getPort()));
        return new MqttPort(mqtt, listener);
    }

    private static ClientListener bind(ServerContext server, MqttServer mqtt, @Nullable TlsSetup tls) {
        MqttOptions options = server.options().mqtt();
        int port = Math.max(0, options.port());
        try {
            return ClientListener.bind(
                    options.host(),
                    port,
                    server.network(),
                    mqtt::newConnection,
                    tls,
                    false,
                    server.environment().interceptors().channels());
        } catch (BindFailedException e) {
            throw BindFailedException.ofMqtt(options.host(), port, e);
        }
    }

    /** Accepts MQTT clients at the WebSocket port, too. */
    public void acceptAt(WebSocketListener webSocket) {
        webSocket.acceptMqtt(mqtt::newConnection);
    }

    @Override
    public void start() {
        mqtt.start();
        listener.accept();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return () -> listener.useTls(next.mqttTls());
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
