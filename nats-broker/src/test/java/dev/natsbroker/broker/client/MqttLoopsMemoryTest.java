package dev.natsbroker.broker.client;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT in a process with a small heap: its memory is the server's, however many event loops there are. */
@Tag("full")
class MqttLoopsMemoryTest {
    private static final String HEADER = "NATS/1.0\r\nunit: C\r\n\r\n";

    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path store;

    private int port;
    private int mqttPort;

    private void start(int loops) throws IOException {
        String conf = """
                jetstream { store_dir: '%s' }
                mqtt { listen: "127.0.0.1:-1" }
                """.formatted(store);
        BrokerProcess broker = BrokerProcess.startWithHeap(conf, "64m", loops);
        opened.add(broker);
        port = broker.port();
        mqttPort = broker.mqttPort();
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private MqttTestClient device(String id) {
        MqttTestClient device = MqttTestClient.connected(mqttPort, V5, TestConnect.clean(id));
        opened.add(device);
        return device;
    }

    private MqttTestClient reader(String id) {
        MqttTestClient device = device(id);
        assertThat(device.subscribe("a", 0)).isZero();
        return device;
    }

    private RawClient publisher() {
        RawClient client = RawClient.connect(port, "\"headers\":true").answeringPings();
        opened.add(client);
        return client;
    }

    private static String withHeader(int size) {
        return "HPUB a %d %d\r\n%s%s\r\n".formatted(HEADER.length(), HEADER.length() + size, HEADER, "7".repeat(size));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void shouldDeliverABurstToAReaderThatKeepsUp(int loops) throws IOException {
        start(loops);
        MqttTestClient reader = reader("reader");
        RawClient publisher = publisher();

        CompletableFuture<Void> sent =
                CompletableFuture.runAsync(() -> publisher.send(withHeader(100).repeat(20_000)));

        for (int i = 0; i < 20_000; i++) {
            assertThat(reader.receive().text()).hasSize(100);
        }
        sent.join();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void shouldDeliverLargeMessagesToReadersOnAllLoops(int loops) throws IOException {
        start(loops);
        List<MqttTestClient> readers =
                IntStream.range(0, 32).mapToObj(i -> reader("r" + i)).toList();
        RawClient publisher = publisher();

        // More than the limit in all, so that the memory has to be given back.
        for (int i = 0; i < 30; i++) {
            publisher.send(withHeader(600_000));
            readers.forEach(
                    reader -> assertThat(reader.receive().text().length()).isEqualTo(600_000));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void shouldServePublishersAndReadersOnAllLoops(int loops) throws IOException {
        start(loops);
        List<MqttTestClient> readers =
                IntStream.range(0, 32).mapToObj(i -> reader("r" + i)).toList();

        for (int i = 0; i < 32; i++) {
            publisher().send("PUB a 1\r\nx\r\n");
            readers.forEach(reader -> assertThat(reader.receive().text()).isEqualTo("x"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void shouldKeepTheIncompletePacketsOfTwoDevicesOnOneLoop(int loops) throws IOException {
        start(loops);
        List<MqttTestClient> devices =
                IntStream.range(0, 33).mapToObj(i -> device("d" + i)).toList();
        List<MqttTestClient> senders = List.of(devices.get(0), devices.get(32));
        byte[] packet = TestPublish.message("b", new byte[900_000]).toPacket(V5, 0);

        senders.forEach(device -> device.send(Arrays.copyOf(packet, packet.length - 1)));
        // Each answer shows another turn of the senders' loop or of its neighbors, in which they read on.
        IntStream.range(0, 20).forEach(turn -> devices.subList(1, 32).forEach(MqttTestClient::ping));
        senders.forEach(device -> device.send(new byte[1]));

        senders.forEach(device -> assertThat(device.ping()).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void shouldCloseTheOldestIncompletePacketWhenAllTogetherAreTooLarge(int loops) throws IOException {
        start(loops);
        List<MqttTestClient> devices =
                IntStream.range(0, 32).mapToObj(i -> device("d" + i)).toList();
        MqttTestClient bystander = device("bystander");
        byte[] packet = TestPublish.message("b", new byte[900_000]).toPacket(V5, 0);
        byte[] incomplete = Arrays.copyOf(packet, packet.length - 1);
        // In one write behind a PINGREQ, whose answer shows that this packet is the first to be read.
        byte[] begin = new byte[10_000];
        begin[0] = (byte) 0xc0;
        System.arraycopy(packet, 0, begin, 2, begin.length - 2);
        devices.get(0).send(begin);
        devices.get(0).expect(TestPacket.Type.PINGRESP);

        devices.subList(1, 32).forEach(device -> device.send(incomplete));

        assertThat(devices.get(0).expect(TestPacket.Type.DISCONNECT).code()).isEqualTo(0x97);
        assertThat(bystander.ping()).isEmpty();
    }
}
