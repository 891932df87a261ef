package dev.natsbroker.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A redrive of dead letters that were written in another account or domain, or under an earlier name. */
@Tag("full")
class JnatsRedriveOriginTest {
    private static final String UNVERIFIED = "{'unverified':'>'}";

    private final List<Connection> connections = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void disconnect() throws InterruptedException {
        for (Connection connection : connections) {
            connection.close();
        }
    }

    private NatsBroker start(String domain) {
        return Brokers.start("""
            jetstream { store_dir: '%s', domain: %s }
            accounts {
              A { jetstream: enabled, users: [{user: a, password: p}], exports: [{service: "dead.>"}] }
              B { jetstream: enabled, users: [{user: b, password: p}], imports: [{service: {account: A, subject: "dead.>"}}] }
            }""".formatted(folder, domain));
    }

    private ExtensionClient connect(NatsBroker broker, String user) {
        Connection connection = Brokers.connect(Options.builder()
                .server("nats://127.0.0.1:" + broker.port())
                .userInfo(user, "p")
                .errorListener(new Silence())
                .build());
        connections.add(connection);
        return new ExtensionClient(connection);
    }

    private static void failOn(ExtensionClient client, String subject) throws InterruptedException {
        client.stream("CREATE", "S", ",'retention':'workqueue','metadata':{'broker.dead_letter':'dead.c'}");
        client.consumer("S", "c", "");
        client.publish(subject);
        client.answer(client.fetch("S", "c").get(0), "+TERM");
        Await.until("the dead letter is stored", () -> client.count("S") == 0);
    }

    @Test
    void shouldSkipTheDeadLetterOfAnotherAccount() throws InterruptedException {
        try (NatsBroker broker = start("hub")) {
            ExtensionClient own = connect(broker, "a");
            own.stream("CREATE", "DEAD", "");
            failOn(own, "s.own");
            failOn(connect(broker, "b"), "s.other");

            assertThat(own.redrive(UNVERIFIED).path("reason").asString())
                    .startsWith("skipped message 2")
                    .contains("It comes from account \"B\" in domain \"hub\"");
            assertThat(own.fetch("S", "c")).map(Message::getSubject).containsExactly("s.own");
        }
    }

    @Test
    void shouldSkipTheDeadLetterOfAnotherDomainButNotOneThatNamesNone() throws InterruptedException {
        try (NatsBroker broker = start("hub")) {
            ExtensionClient client = connect(broker, "a");
            client.stream("CREATE", "DEAD", "");
            failOn(client, "s.own");
            Headers letter = new Headers()
                    .put("Nats-Dead-Letter-Subject", "s.older")
                    .put("Nats-Dead-Letter-Stream", "S")
                    .put("Nats-Dead-Letter-Sequence", "1")
                    .put("Nats-Dead-Letter-Consumer", "c");
            client.request(
                    "dead.c",
                    new Headers(letter)
                            .put("Nats-Dead-Letter-Subject", "s.leaf")
                            .put("Nats-Dead-Letter-Account", "A")
                            .put("Nats-Dead-Letter-Domain", "leaf"),
                    "");
            client.request("dead.c", letter, "");

            assertThat(client.redrive("{'from':2,'unverified':'>'}")
                            .path("reason")
                            .asString())
                    .contains("It comes from account \"A\" in domain \"leaf\"");
            assertThat(client.fetch("S", "c")).map(Message::getSubject).containsExactly("s.older");
        }
    }

    @ParameterizedTest
    @CsvSource({"leaf, 0", "hub, 1"})
    void shouldTakeTheDeadLetterOfAClientOnlyIfItNamesThisDomain(String domain, int taken) throws InterruptedException {
        try (NatsBroker broker = start("hub")) {
            ExtensionClient client = connect(broker, "a");
            client.stream("CREATE", "DEAD", "");
            failOn(client, "s.own");
            Headers letter = new Headers()
                    .put("Nats-Msg-Id", "dead-letter.1")
                    .put("Nats-Dead-Letter-Subject", "s.client")
                    .put("Nats-Dead-Letter-Domain", domain)
                    .put("Nats-Dead-Letter-Stream", "S")
                    .put("Nats-Dead-Letter-Sequence", "1")
                    .put("Nats-Dead-Letter-Consumer", "c");
            client.request("dead.c", letter, "");

            String status =
                    client.redrive("{'from':2,'unverified':'>'}").path("reason").asString("");

            assertThat(client.fetch("S", "c")).hasSize(taken);
            assertThat(status.contains("It comes from domain \"leaf\"")).isEqualTo(taken == 0);
        }
    }

    @Test
    void shouldTakeItsOwnDeadLetterAfterTheDomainWasRenamed() throws InterruptedException {
        try (NatsBroker broker = start("before")) {
            ExtensionClient client = connect(broker, "a");
            client.stream("CREATE", "DEAD", "");
            failOn(client, "s.own");
            disconnect();
        }
        try (NatsBroker broker = start("after")) {
            ExtensionClient client = connect(broker, "a");

            assertThat(client.redrive("").path("redriven").asInt()).isOne();
            assertThat(client.fetch("S", "c")).map(Message::getSubject).containsExactly("s.own");
        }
    }
}
