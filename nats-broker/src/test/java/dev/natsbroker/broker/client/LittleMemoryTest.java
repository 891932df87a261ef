package dev.natsbroker.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker whose JVM has little memory refuses and cuts off before it ends, and goes on. */
@SuppressWarnings("try") // closing a connection may be interrupted
@Tag("full")
@Tag("processes")
class LittleMemoryTest {
    private static final String LITTLE = "-Xmx96m";

    /** The budget is a larger part of a larger heap. */
    private static final String MOSTLY_BUDGET = "-Xmx256m";

    /** So many subscriptions of other servers, or of clients, fit into that budget once, and not twice into the heap. */
    private static final int REMOTE_FITTING = 660_000;

    private static final int LOCAL_FITTING = 575_000;

    private static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(Await.LIMIT).build();

    @TempDir
    private Path store;

    @Test
    void shouldRejectMessagesToMemoryStreamsBeforeTheHeapEnds() throws Exception {
        try (BrokerProcess broker = BrokerProcess.start(store, LITTLE);
                Connection connection = Nats.connect(broker.uri())) {
            // given
            connection
                    .jetStreamManagement(PATIENT)
                    .addStream(StreamConfiguration.builder()
                            .name("MEMORY")
                            .subjects("m.*")
                            .storageType(StorageType.Memory)
                            .build());
            JetStream streams = connection.jetStream(PATIENT);

            // when: large messages first, then small ones, which need more than their bytes
            JetStreamApiException large = catchThrowableOfType(
                    JetStreamApiException.class, () -> publishUntilRejected(streams, new byte[900_000], 1));
            JetStreamApiException small = catchThrowableOfType(
                    JetStreamApiException.class, () -> publishUntilRejected(streams, new byte[1], 1_000));

            // then
            assertThat(large.getApiErrorCode()).isEqualTo(10023);
            assertThat(small.getApiErrorCode()).isEqualTo(10023);
            connection.jetStreamManagement(PATIENT).purgeStream("MEMORY");
            assertThat(streams.publish("m.1", new byte[900_000]).getSeqno()).isPositive();
        }
    }

    private static void publishUntilRejected(JetStream streams, byte[] payload, int subjects) throws Exception {
        for (int i = 0; i < 1_000_000; i++) {
            streams.publish("m." + i % subjects, payload);
        }
    }

    @Test
    void shouldCutOffThoseWhoStoppedReadingBeforeMemoryEnds() throws Exception {
        List<Socket> deaf = new ArrayList<>();
        try (BrokerProcess broker = BrokerProcess.start(store, LITTLE);
                Connection publisher = Nats.connect(broker.uri())) {
            // given: each may have more waiting than the JVM has
            for (int i = 0; i < 10; i++) {
                deaf.add(deafSubscriber(URI.create(broker.uri()).getPort()));
            }

            // when
            for (int i = 0; i < 1_500; i++) {
                publisher.publish("feed", new byte[60_000]);
                if (i % 10 == 0) {
                    publisher.flush(Await.LIMIT);
                }
            }

            // then
            publisher.flush(Await.LIMIT);
            assertThat(publisher.getStatistics().getReconnects()).isZero();
        } finally {
            for (Socket socket : deaf) {
                socket.close();
            }
        }
    }

    private static Socket deafSubscriber(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.getOutputStream()
                .write("CONNECT {\"verbose\":false}\r\nSUB feed 1\r\nPING\r\n".getBytes(StandardCharsets.US_ASCII));
        while (socket.getInputStream().read() != '\n') {} // INFO
        socket.getInputStream().readNBytes("PONG\r\n".length());
        return socket;
    }

    @ParameterizedTest
    @ValueSource(strings = {"$G", "UNKNOWN"})
    void shouldCutOffAServerThatAnnouncesAMillionSubjects(String account) throws IOException {
        try (BrokerProcess broker = BrokerProcess.startInCluster(LITTLE);
                RawClient modest = route(broker, "modest");
                RawClient greedy = route(broker, "greedy")) {
            int sent = 0;
            while (sent < 1_000_000 && greedy.trySend(interest("RS+ " + account, sent))) {
                sent += 1_000;
            }
            greedy.drainUntilClosed();

            for (int first = 0; first < 200_000; first += 1_000) { // more than fit at once
                modest.send(interest("RS+ " + account, first)).send(interest("RS- " + account, first));
            }
            assertThat(modest.send("PING\r\n").readUntil("PONG")).doesNotContain("-ERR");
        }
    }

    @Test
    void shouldCutOffTheLargestWhenServersTogetherAnnounceTooManySubjects() throws IOException {
        List<RawClient> large = new ArrayList<>();
        try (BrokerProcess broker = BrokerProcess.startInCluster(LITTLE);
                RawClient modest = route(broker, "modest")) {
            modest.send(interest("RS+ $G", 0));

            for (int i = 0; i < 3; i++) { // each of them fits, and two do not
                RawClient next = route(broker, "large" + i);
                large.add(next);
                for (int number = 0; number < 3_000; number++) {
                    next.send("RS+ $G " + number + "." + "s".repeat(10_000) + "\r\n");
                }
                assertThat(next.send("PING\r\n").readUntil("PONG")).doesNotContain("-ERR");
            }

            for (RawClient earlier : large.subList(0, 2)) {
                assertThat(earlier.readUntilClosed()).contains("-ERR 'Maximum Subscriptions Exceeded");
            }
            try (RawClient deep = route(broker, "deep")) { // each token of these is a node of the index
                for (int number = 0; number < 100; number++) {
                    deep.trySend(
                            ("RS+ $G " + number + ".t".repeat(30_000) + ".*\r\n").getBytes(StandardCharsets.US_ASCII));
                }
                deep.drainUntilClosed();
            }
            assertThat(modest.send("PING\r\n").readUntil("PONG")).doesNotContain("-ERR");
        } finally {
            large.forEach(RawClient::close);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"$G", "UNKNOWN"})
    void shouldKeepOneCopyOfASubjectThatIsAnnouncedTwice(String account) throws IOException {
        try (BrokerProcess broker = BrokerProcess.startInCluster(LITTLE);
                RawClient first = route(broker, "first");
                RawClient second = route(broker, "second")) {
            for (int number = 0; number < 5_000; number++) { // they fit once, and not twice
                String subject = account + " " + number + "." + "s".repeat(10_000) + "\r\n";
                first.send("RS+ " + subject + "PING\r\n").readUntil("PONG");
                second.send("RS+ " + subject + "RS+ " + subject + "PING\r\n").readUntil("PONG");
                first.send("RS- " + subject);
            }

            assertThat(second.send("PING\r\n").readUntil("PONG")).doesNotContain("-ERR");
        }
    }

    @Test
    void shouldFreeTheSubjectsOfAClosedRouteAsFastAsAnotherAnnouncesItsOwn() throws IOException {
        try (BrokerProcess broker = BrokerProcess.startInCluster(MOSTLY_BUDGET);
                RawClient next = route(broker, "next")) {
            byte[] announced = lines(REMOTE_FITTING, i -> "RS+ $G next." + i);
            try (RawClient previous = route(broker, "previous")) {
                assertAccepted(previous, lines(REMOTE_FITTING, i -> "RS+ $G previous." + i));
            }

            assertAccepted(next, announced);
        }
    }

    @Test
    void shouldAdmitTheClientsOfALostServerWhileItsSubjectsAreRemoved() throws IOException {
        try (BrokerProcess broker = BrokerProcess.startInCluster(MOSTLY_BUDGET);
                RawClient client = RawClient.connect(broker.port())) {
            byte[] subscriptions = lines(LOCAL_FITTING, i -> "SUB moved." + i + " " + i);
            try (RawClient lost = route(broker, "lost")) {
                assertAccepted(lost, lines(REMOTE_FITTING, i -> "RS+ $G lost." + i));
                lost.shutdownOutput();
                lost.drainUntilClosed();
            }

            assertAccepted(client, subscriptions);
        }
    }

    @Test
    void shouldFreeTheSubscriptionsOfClosedClientsAsFastAsOthersSubscribe() throws IOException {
        try (BrokerProcess broker = BrokerProcess.startInCluster(LITTLE);
                RawClient modest = RawClient.connect(broker.port()).answeringPings()) {
            List<byte[]> turns = IntStream.range(0, 6)
                    .mapToObj(turn -> lines(180_000, i -> "SUB " + turn + "." + i + " " + i))
                    .toList();

            for (byte[] subscriptions : turns) { // some are refused while those of the previous client still count
                try (RawClient client = RawClient.connect(broker.port())) {
                    client.send(subscriptions).shutdownOutput();
                    client.drainUntilClosed();
                }
            }

            modest.expectSilenceUntilPong();
        }
    }

    private static byte[] lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count)
                .mapToObj(line)
                .collect(Collectors.joining("\r\n", "", "\r\n"))
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static void assertAccepted(RawClient sender, byte[] lines) {
        assertThat(sender.send(lines).send("PING\r\n").readUntil("PONG")).doesNotContain("-ERR");
    }

    private static byte[] interest(String head, int first) {
        return IntStream.range(first, first + 1_000)
                .mapToObj(i -> head + " subject." + i + "\r\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static RawClient route(BrokerProcess broker, String name) {
        String said =
                "{'name':'%1$s','server_id':'%1$s','server_name':'%1$s','cluster':'C','host':'127.0.0.1','port':0}\r\n"
                        .formatted(name)
                        .replace('\'', '"');
        RawClient peer = RawClient.open(broker.clusterPort());
        peer.send("CONNECT " + said + "INFO " + said + "PING\r\n").readUntil("PONG");
        return peer;
    }
}
