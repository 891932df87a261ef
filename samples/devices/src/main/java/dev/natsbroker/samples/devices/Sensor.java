package dev.natsbroker.samples.devices;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** A simulated device with a thermometer and a fan. It knows only MQTT. */
@Component
class Sensor implements ApplicationRunner {
    private static final Logger log = LoggerFactory.getLogger(Sensor.class);
    private static final int AT_LEAST_ONCE = 1;

    private final Environment environment;
    private final CompletableFuture<MqttMessage> firstCommand = new CompletableFuture<>();
    private volatile @Nullable MqttClient connection;

    Sensor(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void run(ApplicationArguments arguments) throws MqttException {
        // Not injected, because a random port is known only once the broker has started.
        String url = environment.getRequiredProperty("sensor.url");
        MqttClient client = new MqttClient(url, "attic", new MemoryPersistence());
        connection = client;
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(false); // the broker keeps commands while the device is offline
        options.setAutomaticReconnect(true);
        client.connect(options);
        client.subscribe("rooms/attic/fan", AT_LEAST_ONCE, (topic, command) -> switchFan(command));
        for (double celsius : List.of(21.5, 24.0, 27.5)) {
            byte[] reading = ("{\"celsius\":" + celsius + "}").getBytes(UTF_8);
            client.publish("rooms/attic/temperature", reading, AT_LEAST_ONCE, false);
        }
    }

    private void switchFan(MqttMessage command) {
        log.info("Sensor: fan {} (QoS {})", new String(command.getPayload(), UTF_8), command.getQos());
        firstCommand.complete(command);
    }

    Future<MqttMessage> firstCommand() {
        return firstCommand;
    }

    @EventListener(ContextClosedEvent.class)
    void disconnect() throws MqttException {
        MqttClient client = connection;
        if (client == null) {
            return;
        }
        if (client.isConnected()) {
            client.disconnect();
        }
        client.close(true);
    }
}
