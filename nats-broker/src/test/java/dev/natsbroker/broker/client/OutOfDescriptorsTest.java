package dev.natsbroker.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.api.StreamConfiguration;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Clients use up the file descriptors of a real process. */
@Tag("full")
@Tag("processes")
@DisabledOnOs(OS.WINDOWS)
class OutOfDescriptorsTest {
    private static final int LIMIT = 512;

    private final List<Socket> crowd = new ArrayList<>();

    @Test
    @SuppressWarnings("try") // closing a connection may be interrupted
    void shouldRefuseClientsBeforeTheStoreUntilOthersLeave(@TempDir Path store) throws Exception {
        try (BrokerProcess server = BrokerProcess.startWithDescriptors(store, LIMIT);
                Connection early = Nats.connect(server.uri())) {
            createAndPublish(early, "BEFORE");
            URI address = URI.create(server.uri());

            while (join(address)) {
                assertThat(crowd).hasSizeLessThan(LIMIT);
            }
            createAndPublish(early, "DURING");

            leave();
            Await.success(() -> "a client is admitted", () -> Nats.connect(server.uri()))
                    .close();
        } finally {
            leave();
        }
    }

    private static void createAndPublish(Connection client, String stream) throws IOException, JetStreamApiException {
        client.jetStreamManagement()
                .addStream(StreamConfiguration.builder().name(stream).build());
        for (int sequence = 1; sequence <= 3; sequence++) {
            assertThat(client.jetStream().publish(stream, new byte[500_000]).getSeqno())
                    .isEqualTo(sequence);
        }
    }

    /** Whether the server has admitted one more client. */
    private boolean join(URI address) throws IOException {
        Socket socket = new Socket(address.getHost(), address.getPort());
        crowd.add(socket);
        socket.setSoTimeout(Await.LIMIT_MILLIS);
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        if (lines.readLine().contains("server_id")) {
            return true;
        }
        assertThat(lines.readLine())
                .isEqualTo("-ERR 'maximum connections exceeded: the server is out of file descriptors'");
        return false;
    }

    private void leave() throws IOException {
        for (Socket socket : crowd) {
            socket.close();
        }
    }
}
