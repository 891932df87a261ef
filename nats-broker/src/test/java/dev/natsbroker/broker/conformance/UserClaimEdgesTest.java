package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Unusual permissions, templates and times in the JWT of a user. */
class UserClaimEdgesTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SCOPED = Tokens.key(NKey.Type.ACCOUNT);
    private static final String REJECTED = "-ERR 'Authorization Violation'";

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

    private RawClient knockWithTemplate(String permissions, String tags) {
        operated.push(
                ACCOUNT,
                "'signing_keys':[{'kind':'user_scope','key':'" + SCOPED.publicKey()
                        + "','role':'r','template':{'subs':-1,'data':-1,'payload':-1," + permissions + "}}]");
        return operated.knock(Tokens.sign(
                SCOPED,
                USER.publicKey(),
                "user",
                "",
                "'issuer_account':'" + ACCOUNT.publicKey() + "','tags':[" + tags + "]"));
    }

    /** A user with windows between these full hours, in a zone where it is {@code hour} o'clock now. */
    private RawClient knockAt(int hour, int... bounds) {
        int behind = Math.floorMod(operated.now() / 3600 - hour + 12, 24) - 12;
        String windows = IntStream.range(0, bounds.length / 2)
                .mapToObj(i -> "{'start':'%02d:00:00','end':'%02d:00:00'}".formatted(bounds[2 * i], bounds[2 * i + 1]))
                .collect(Collectors.joining(","));
        return operated.knock(Tokens.user(
                ACCOUNT, USER, "", "'times':[" + windows + "],'times_location':'Etc/GMT%+d'".formatted(behind)));
    }

    @ParameterizedTest
    @CsvSource({"3, PONG", "23, PONG", "12, -ERR"})
    void shouldKnowAWindowOverMidnight(int hour, String answer) {
        assertThat(knockAt(hour, 22, 6).readLine()).startsWith(answer);
    }

    @Test
    void shouldLetAUserStayUntilTheLastOfItsOpenWindowsEnds() {
        RawClient client = knockAt(12, 11, 14, 10, 20).expect("PONG\r\n");

        client.send("SUB in 1\r\nPUB $SYS.REQ.USER.INFO in 0\r\n\r\n").readLine();

        long nanos =
                new JsonMapper().readTree(client.readLine()).at("/data/expires").asLong();
        assertThat(Duration.ofNanos(nanos)).isGreaterThan(Duration.ofHours(6));
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "tag(", "unknown()"})
    @Tag("full")
    void shouldRejectAnUnknownFunctionInADeny(String function) {
        assertThat(knockWithTemplate("'pub':{'deny':['a.{{" + function + "}}']}", "")
                        .readLine())
                .isEqualTo(REJECTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "unknown()"})
    void shouldRejectAnUnknownFunctionInAnAllow(String function) {
        assertThat(knockWithTemplate("'pub':{'allow':['b','a.{{" + function + "}}']}", "")
                        .readLine())
                .isEqualTo(REJECTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"allow", "deny"})
    @Tag("full")
    void shouldRejectAListThatExpandsToMoreThan4096Subjects(String list) {
        String tags = IntStream.range(0, 50)
                .mapToObj(i -> "'a:" + i + "','b:" + i + "'")
                .collect(Collectors.joining(","));
        String subjects = "['x.{{tag(a)}}.{{tag(b)}}','y.{{tag(a)}}.{{tag(b)}}']";

        assertThat(knockWithTemplate("'pub':{'" + list + "':" + subjects + "}", tags)
                        .readLine())
                .isEqualTo(REJECTED);
    }

    /** Refusing the user is as good as refusing the operation. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'sub':{'allow':[' ']}     | SUB a 1
            'sub':{'deny':[' ','a']}  | SUB a 1
            'pub':{'deny':['a queue']} | PUB a 0
            """)
    @Tag("full")
    void shouldNotAllowMoreForAMalformedEntry(String permissions, String operation) {
        RawClient client = operated.knock(Tokens.user(ACCOUNT, USER, "", permissions));

        String answer = client.readLine();
        if (answer.equals("PONG")) {
            answer = client.send(operation + (operation.startsWith("PUB") ? "\r\n" : "") + "\r\nPING\r\n")
                    .readLine();
        }

        assertThat(answer).startsWith("-ERR").contains("Violation");
        operated.logIn(ACCOUNT);
    }
}
