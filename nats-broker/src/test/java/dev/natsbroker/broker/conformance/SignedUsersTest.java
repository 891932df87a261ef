package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the server tells about users with tokens, as nats-server 2.15.1 does. */
class SignedUsersTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final String TOKEN = Tokens.user(ACCOUNT, USER, "'exp':4000000000", "'tags':['site:north']");

    private OperatedServer operated;

    @BeforeEach
    void start(@TempDir Path folder) {
        operated = new OperatedServer(full(folder));
        operated.push(ACCOUNT, "");
    }

    @AfterEach
    void stop() {
        operated.close();
    }

    private static void assertDescribed(JsonNode client, String nameTag) {
        assertThat(client.path("jwt").asString("")).isEqualTo(TOKEN);
        assertThat(client.path("issuer_key").asString("")).isEqualTo(ACCOUNT.publicKey());
        assertThat(client.path("name_tag").asString("")).isEqualTo(nameTag);
        assertThat(client.path("tags")).hasToString("[\"site:north\"]");
    }

    @Test
    void shouldTellAUserItsNamesAndHowLongItMayStay() {
        RawClient client = operated.logIn(TOKEN).send("SUB in 1\r\nPUB $SYS.REQ.USER.INFO in 0\r\n\r\n");

        assertThat(client.readLine()).startsWith("MSG in ");
        assertThat(client.readLine())
                .contains("\"account_name\":\"account\"", "\"user_name\":\"user\"")
                .containsPattern("\"expires\":\\d{15,}");
    }

    @Test
    void shouldDescribeAUserInEvents() {
        int events = operated.system().listen("$SYS.ACCOUNT." + ACCOUNT.publicKey() + ".CONNECT");
        operated.system().expectNothing(events);

        operated.logIn(TOKEN);

        assertDescribed(operated.system().next(events).json().path("client"), "account");
    }

    @Test
    void shouldListConnectionsWithoutTheTokensOfBearers() {
        operated.logIn(TOKEN);
        operated.logIn(Tokens.user(ACCOUNT, USER, "", "'bearer_token':true"));

        JsonNode page = operated.system()
                .ask("$SYS.REQ.ACCOUNT." + ACCOUNT.publicKey() + ".CONNZ", "{\"auth\":true}")
                .json();

        assertDescribed(page.at("/data/connections/0"), "account");
        assertThat(page.at("/data/connections/1").propertyNames())
                .contains("issuer_key")
                .doesNotContain("jwt");
    }

    @Test
    void shouldDescribeAUserToAServiceWhereThatIsShared() {
        NKey exporter = Tokens.key(NKey.Type.ACCOUNT);
        operated.push(exporter, "'exports':[{'subject':'help','type':'service'}]");
        operated.push(
                ACCOUNT,
                "'imports':[{'subject':'help','type':'service','share':true,'account':'" + exporter.publicKey()
                        + "'}]");
        String login = "\"jwt\":\"" + Tokens.user(exporter, USER, "", "'bearer_token':true") + '"';
        try (JetStreamWire service = new JetStreamWire(operated.server(), login, "\"headers\":true")) {
            int requests = service.listen("help");
            service.expectNothing(requests);

            operated.logIn(TOKEN).send("PUB help in 0\r\n\r\n");

            String headers = service.next(requests).headers();
            assertDescribed(
                    new JsonMapper().readTree(headers.substring(headers.indexOf('{'), headers.lastIndexOf('}') + 1)),
                    "user");
        }
    }
}
