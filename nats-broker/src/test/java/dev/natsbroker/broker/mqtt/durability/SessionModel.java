package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;

import dev.natsbroker.broker.runtime.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Devices that publish, subscribe, respond late, lose their connections and take over their own sessions. The seed decides what they do, but not how
 * far the server's threads have come, so a failure lists what has happened.
 */
final class SessionModel {

    private static final List<String> TOPICS = List.of("a", "b", "c/d");

    private final Random random;
    private final Supplier<RestartableServer> nextServer;
    private final List<String> history = new ArrayList<>();
    private final List<ModelDevice> devices;

    SessionModel(Random random, Supplier<RestartableServer> nextServer) {
        this.random = random;
        this.nextServer = nextServer;
        List<ModelMessage> published = new ArrayList<>();
        devices = IntStream.range(0, 3)
                .mapToObj(i -> new ModelDevice("d" + i, i == 0 ? V3 : V5, i == 1 ? 3 : 1000, published, history::add))
                .toList();
    }

    /**
     * Runs rounds of random steps, each followed by {@code fault}, which returns its name; then requires that everything arrives.
     * That is required again after a round without {@code fault}, because a restart would set in motion what is stuck.
     */
    void run(int rounds, int steps, Supplier<String> fault) {
        try {
            devices.forEach(this::toggleSubscription);
            for (int round = 0; round < rounds; round++) {
                takeSteps(steps);
                history.add(fault.get());
                devices.forEach(ModelDevice::drop);
            }
            finish();
            takeSteps(steps);
            finish();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(String.join("\n", history) + "\n" + devices + "\n" + e.getMessage(), e);
        }
    }

    private void takeSteps(int steps) {
        for (int i = 0; i < steps; i++) {
            step(connected(any(devices)));
        }
    }

    private void step(ModelDevice device) {
        switch (random.nextInt(20)) {
            case 0 -> device.drop();
            case 1 -> device.connect(nextServer.get());
            case 2 -> toggleSubscription(device);
            case 3, 4, 5, 6, 7 -> device.read(1 + random.nextInt(12));
            case 8, 9, 10, 11, 12 -> device.respond(1 + random.nextInt(12));
            default -> {
                ModelMessage sent = device.publish(any(TOPICS), 1 + random.nextInt(2));
                devices.forEach(each -> each.expectIfSubscribed(sent));
            }
        }
    }

    private void toggleSubscription(ModelDevice device) {
        devices.forEach(each -> connected(each).awaitAcknowledgements());
        device.toggleSubscription(any(TOPICS));
    }

    private void finish() {
        devices.forEach(each -> connected(each).awaitAcknowledgements());
        RestartableServer server = nextServer.get();
        Await.until(
                () -> "no message left: " + server.streamInfo("$MQTT_msgs")
                        + server.api("CONSUMER.LIST.$MQTT_msgs", ""),
                () -> {
                    devices.forEach(ModelDevice::finish);
                    return server.messages("$MQTT_msgs") == 0;
                });
        devices.forEach(ModelDevice::expectNoEarlierMessage);
    }

    private ModelDevice connected(ModelDevice device) {
        if (!device.isConnected()) {
            device.connect(nextServer.get());
        }
        return device;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
