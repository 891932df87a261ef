package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.kv.KeyValueOperations;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.MessageInfo;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;

/** What a server accepts from other clients, but the client library cannot read. */
@NatsApplicationTest
@TestPropertySource(
        properties = {
            "nats.startup=wait",
            "nats.jetstream.streams.FOREIGN.subjects=foreign.>",
            "nats.jetstream.streams.FOREIGN_GET.subjects=foreign-get",
            "nats.jetstream.key-value-buckets.foreign.history=1"
        })
@Tag("full")
class ForeignMessagesTest {
    private static final String CITY = "NATS/1.0\r\nCity: K\u00f6ln\r\n\r\n";

    @Autowired
    private Connection connection;

    @Autowired
    private Listeners listeners;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Listeners.class)
    static class Application {}

    static class Listeners {
        final Queue<Message> stored = new ConcurrentLinkedQueue<>();
        final Queue<Message> passing = new ConcurrentLinkedQueue<>();

        @JetStreamListener(stream = "FOREIGN", consumer = "reader")
        void stored(Message message) {
            stored.add(message);
        }

        @Subscribe("foreign.>")
        void passing(Message message) {
            passing.add(message);
        }
    }

    @AfterEach
    void assertThatTheConnectionHasHeld() {
        assertThat(connection.getStatistics().getReconnects()).isZero();
    }

    @Test
    void shouldHandleEachMessage() throws Exception {
        // given
        connection.flush(Wait.LIMIT);

        // when
        send(
                hpub("foreign.a", CITY, "0"),
                hpub("foreign.a", "NATS/1.0\r\nno colon\r\n: no name\r\nA: b\r\n\r\n", "1"),
                hpub("foreign.a", "no version\r\n\r\n", "2"),
                hpub("foreign.a", "NATS/1.0 soon\r\n\r\n", "3"),
                hpub("foreign.a", "NATS/1.0 409 Consumer Deleted\r\n\r\n", "4"),
                hpub("foreign.a", "NATS/1.0\r\nLong: " + "\u00f6".repeat(30_000) + "\r\n\r\n", "5"),
                hpub("foreign." + "x".repeat(4_070), CITY, "6"),
                hpub("foreign.K\u00f6ln", "N", "7"));

        // then
        for (Queue<Message> received : List.of(listeners.stored, listeners.passing)) {
            await().untilAsserted(() -> assertThat(received)
                    .map(message -> new String(message.getData(), UTF_8))
                    .containsExactly("0", "1", "2", "3", "4", "5", "6", "7"));
            assertThat(received.element().getHeaders().getFirst("City")).isEqualTo("K%C3%B6ln");
        }
    }

    @Test
    void shouldGetAStoredMessage(@Autowired JetStreamOperations jetStream) throws IOException {
        send(hpub("foreign-get", CITY, "tea"));
        await().until(() -> connection
                        .jetStreamManagement()
                        .getStreamInfo("FOREIGN_GET")
                        .getStreamState()
                        .getMsgCount()
                == 1);

        MessageInfo message =
                jetStream.execute(open -> open.jetStreamManagement().getMessage("FOREIGN_GET", 1));

        assertThat(message.getHeaders().getFirst("City")).isEqualTo("K%C3%B6ln");
        assertThat(message.getData()).asString(UTF_8).isEqualTo("tea");
    }

    @Test
    void shouldGetTheValueOfAKey(@Autowired KeyValueOperations buckets) throws IOException {
        send(hpub("$KV.foreign.city", "NATS/1.0 404\r\nCity: K\u00f6ln\r\n\r\n", "tea"));

        await().untilAsserted(() ->
                assertThat(buckets.bucket("foreign", String.class).get("city")).isEqualTo("tea"));
    }

    private static String hpub(String subject, String headers, String payload) {
        int size = headers.getBytes(UTF_8).length;
        return "HPUB " + subject + " " + size + " " + (size + payload.length()) + "\r\n" + headers + payload + "\r\n";
    }

    /** Returns when the server has read the operations. */
    private static void send(String... operations) throws IOException {
        URI server = URI.create(TestServer.shared().url());
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            String all = "CONNECT {\"verbose\":false,\"headers\":true}\r\n" + String.join("", operations) + "PING\r\n";
            socket.getOutputStream().write(all.getBytes(UTF_8));
            BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(lines.readLine()).startsWith("INFO");
            assertThat(lines.readLine()).isEqualTo("PONG");
        }
    }
}
