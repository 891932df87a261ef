package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The ways into a server, for tests that do the same at each. */
enum Door {
    CLIENT,
    DEVICE,
    LEAF_NODE;

    /** Otherwise the device's messages wait until a lane has looked for retained ones, which a PINGRESP does not. */
    private static final int WITHOUT_RETAINED = 0x20;

    private static final AtomicInteger NAMES = new AtomicInteger();

    /** A connection. Each call returns when the server has dealt with it. */
    interface Visitor extends AutoCloseable {
        /** @param subject may be followed by a queue group, except for a device */
        void subscribe(String subject);

        /** @param subject may be followed by a reply subject, except for a device */
        void publish(String subject, String text);

        boolean hasGot(String text);

        @Override
        void close();
    }

    boolean canName(String subject) {
        return this != DEVICE || !(subject.startsWith("$MQTT.") || subject.startsWith("$sparkplug."));
    }

    /** Logs in with the password {@code p}. */
    Visitor enter(TestServer server, String user) {
        String name = "visitor" + NAMES.incrementAndGet();
        if (this == DEVICE) {
            return new Device(MqttTestClient.connected(
                    server.mqttPort(),
                    MqttTestClient.V5,
                    TestConnect.clean(name).login(user, "p")));
        }
        RawClient socket = RawClient.open(this == CLIENT ? server.port() : server.leafNodePort());
        Lines visitor = new Lines(socket, this == LEAF_NODE, new ArrayList<>());
        visitor.send("CONNECT {\"user\":\"%s\",\"pass\":\"p\",\"name\":\"%s\",\"server_id\":\"%2$s\",\"verbose\":false}"
                .formatted(user, name));
        return visitor;
    }

    private record Lines(RawClient socket, boolean isLeafNode, List<String> received) implements Visitor {
        @Override
        public void subscribe(String subject) {
            send(isLeafNode ? "LS+ " + subject + (subject.contains(" ") ? " 1" : "") : "SUB " + subject + " 1");
        }

        @Override
        public void publish(String subject, String text) {
            send((isLeafNode ? "LMSG " : "PUB ") + subject + ' ' + text.length(), text);
        }

        @Override
        public boolean hasGot(String text) {
            send();
            return received.contains(text);
        }

        /** An error ends the connection of a leaf node. */
        void send(String... lines) {
            socket.send((lines.length == 0 ? "" : RawClient.lines(lines)) + "PING\r\n");
            Stream.generate(socket::readLine)
                    .takeWhile(line -> !line.equals("PONG") && !(isLeafNode && line.startsWith("-ERR")))
                    .forEach(received::add);
        }

        @Override
        public void close() {
            socket.shutdownOutput();
            socket.drainUntilClosed();
            socket.close();
        }
    }

    private record Device(MqttTestClient client) implements Visitor {
        @Override
        public void subscribe(String subject) {
            assertThat(client.subscribe(
                            subject.replace('.', '/').replace('*', '+').replace('>', '#'), WITHOUT_RETAINED))
                    .isZero();
        }

        @Override
        public void publish(String subject, String text) {
            client.publish(subject.replace('.', '/'), text, 1);
        }

        @Override
        public boolean hasGot(String text) {
            client.ping();
            return client.ping().stream().anyMatch(packet -> packet.text().equals(text));
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
