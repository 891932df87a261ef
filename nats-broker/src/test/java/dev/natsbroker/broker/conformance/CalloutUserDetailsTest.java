package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.CalloutService.Grant;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What monitoring and services learn about the user that an auth callout has granted. */
@Tag("full")
class CalloutUserDetailsTest {
    private static final String CONF = """
            http_port: -1
            accounts {
              AUTH { users: [{user: auth, password: auth}] }
              APP { imports: [{service: {account: SERVICE, subject: help}, share: true}] }
              SERVICE { exports: [{service: help}], users: [{user: service, password: p}] }
              SYS { users: [{user: sys, password: p}] }
            }
            system_account: SYS
            authorization { timeout: 20, auth_callout { issuer: %s, account: AUTH, auth_users: [auth, service, sys] } }
            """.formatted(CalloutService.ISSUER.publicKey());

    @AutoClose
    private final EmbeddedServer server = EmbeddedServer.start(CONF);

    @Test
    void shouldShowItsNameAndTags() throws IOException {
        try (CalloutService _ =
                        new CalloutService(server, false, request -> new Grant("'aud':'APP'", "'tags':['team:a']"));
                JetStreamWire service = new JetStreamWire(server.port(), "service", "p");
                JetStreamWire client = new JetStreamWire(server.port(), "guest", "p")) {
            int requests = service.listen("help");

            client.request("help", "");

            assertThat(service.next(requests).headers()).contains("\"name_tag\":\"user\"", "\"tags\":[\"team:a\"]");
            assertThat(HttpPage.of(server, "/connz?auth=true&acc=APP").json().at("/connections/0/tags"))
                    .hasToString("[\"team:a\"]");
        }
    }

    /** nats-server lists {@code alt_ids} if it signs these requests with a second key. */
    @Test
    void shouldAskUnderTheOnlyIdThatIdzShows() throws IOException {
        try (CalloutService callout = new CalloutService(server, false, request -> new Grant("'aud':'APP'", ""));
                JetStreamWire _ = new JetStreamWire(server.port(), "guest", "p");
                JetStreamWire system = new JetStreamWire(server.port(), "sys", "p")) {
            JsonNode ids = system.ask("$SYS.REQ.SERVER.PING.IDZ", "").json();

            assertThat(ids.path("id")).isEqualTo(callout.requests().getFirst().at("/server_id/id"));
            assertThat(ids.has("alt_ids")).isFalse();
        }
    }
}
