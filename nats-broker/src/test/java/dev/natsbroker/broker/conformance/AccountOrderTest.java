package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.SYSTEM;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Of the JWTs and deletions of an account, the latest holds, in whatever order they arrive. A client of the system account plays other servers. */
@Tag("full")
class AccountOrderTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey STRANGER = Tokens.key(NKey.Type.OPERATOR);
    private static final String KEY = ACCOUNT.publicKey();
    private static final String REVOKING = "'revocations':{'*':" + Tokens.SIGNED + "}";
    private static final String REFUSED = "-ERR 'Authorization Violation'\r\n";
    private static final String ENDED = "-ERR 'Account Authentication Expired'\r\n";
    private static final String OLDER = "jwt is older than the stored jwt, it must be re-issued";
    private static final String DELETED = "jwt was deleted, it must be re-issued";

    @TempDir
    private Path folder;

    @AutoClose
    private OperatedServer operated;

    @BeforeEach
    void skipReference() {
        assumeFalse(TestServer.isReference(), "in nats-server before 2.15.4, whatever arrives last holds");
    }

    private void start(String resolver, NKey... preloaded) {
        operated = new OperatedServer(
                resolver.isEmpty()
                        ? "resolver: MEMORY"
                        : "resolver { dir: '" + folder + "', " + resolver
                                + " }\ncluster { name: c, listen: '127.0.0.1:-1' }",
                preloaded);
    }

    private void startFull() {
        start("type: full, allow_delete: true, interval: '1s'");
    }

    /** Times are in seconds after those of all other tokens. */
    private static String jwt(long time, String nats) {
        return Tokens.account(OPERATOR, ACCOUNT, "'iat':" + (Tokens.SIGNED + time), nats);
    }

    private static String deletion(NKey signer, long time, String more, String... accounts) {
        return Tokens.sign(
                signer,
                signer.publicKey(),
                "generic",
                "'iat':" + (Tokens.SIGNED + time) + more,
                "'accounts':['" + String.join("','", accounts) + "']");
    }

    private static String deletion(long time) {
        return deletion(OPERATOR, time, "", KEY);
    }

    private String ask(String subject, String body) {
        JsonNode answer = operated.system().ask("$SYS.REQ." + subject, body).json();
        return answer.at(answer.has("data") ? "/data/message" : "/error/description")
                .asString();
    }

    private String push(String jwt) {
        return ask("ACCOUNT." + KEY + ".CLAIMS.UPDATE", jwt);
    }

    private String delete(String request) {
        return ask("CLAIMS.DELETE", request);
    }

    private RawClient knock() {
        return operated.knock(Tokens.user(ACCOUNT, USER, "", ""));
    }

    /** A login whose lookup another server answers with this JWT. */
    private RawClient knockWithAnswer(String jwt) {
        JetStreamWire peer = operated.system();
        int lookups = peer.listen("$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP");
        peer.expectNothing(lookups);
        RawClient client = knock();
        peer.post(peer.next(lookups).reply(), jwt);
        peer.unlisten(lookups);
        return client;
    }

    private void synchronizeWith(String... lines) {
        JetStreamWire peer = operated.system();
        int questions = peer.listen("$SYS.REQ.CLAIMS.PACK");
        peer.expectNothing(questions);
        operated.server().advance(Duration.ofSeconds(1));
        String inbox = peer.next(questions).reply();
        peer.unlisten(questions);
        Stream.of(lines).forEach(line -> peer.post(inbox, line));
        peer.post(inbox, "");
        peer.ask("$SYS.REQ.CLAIMS.LIST", ""); // answered after the merge
    }

    private List<String> pack() {
        JetStreamWire peer = operated.system();
        int answers = peer.request("$SYS.REQ.CLAIMS.PACK", "other");
        List<String> lines = new ArrayList<>();
        for (String line = peer.next(answers).payload();
                !line.isEmpty();
                line = peer.next(answers).payload()) {
            lines.add(line);
        }
        lines.removeIf(line -> line.startsWith(SYSTEM.publicKey()));
        return lines;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "type: full", "type: cache"})
    void shouldTakeAPushOfTheSameSecondButNoOlderOne(String resolver) {
        start(resolver, ACCOUNT);

        assertThat(push(jwt(-1, ""))).endsWith(OLDER);
        assertThat(push(jwt(20, ""))).startsWith("jwt updated");
        assertThat(push(jwt(20, REVOKING))).startsWith("jwt updated");
        assertThat(push(jwt(19, ""))).endsWith(OLDER);
        knock().expect(REFUSED);

        assertThat(push(jwt(20, ""))).startsWith("jwt updated");
        knock().expect("PONG\r\n");
    }

    @Test
    void shouldNameTheAccountOfARefusedPush() {
        start("type: full", ACCOUNT);

        JsonNode answer =
                operated.system().ask("$SYS.REQ.CLAIMS.UPDATE", jwt(-1, "")).json();

        assertThat(answer.at("/error/account").asString()).isEqualTo(KEY);
    }

    @Test
    void shouldReplaceALaterJwtThatNoTrustedOperatorHasSigned() throws IOException {
        Files.writeString(folder.resolve(KEY + ".jwt"), Tokens.account(STRANGER, ACCOUNT, "", ""));
        startFull();

        assertThat(push(jwt(-1, ""))).isEqualTo("jwt updated");
        knock().expect("PONG\r\n");
    }

    @Test
    void shouldRefuseANewAccountOfAnUntrustedIssuer() {
        startFull();

        assertThat(push(Tokens.account(STRANGER, ACCOUNT, "", ""))).contains("account JWT issuer is not trusted");
        assertThat(folder.resolve(KEY + ".jwt")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void shouldGoByAPreloadedJwtOnlyIfItIsLaterThanTheStoredOne(int storedAt) throws IOException {
        Files.writeString(folder.resolve(KEY + ".jwt"), jwt(storedAt, REVOKING));

        start("type: full", ACCOUNT);

        knock().expect(storedAt < 0 ? "PONG\r\n" : REFUSED);
        assertThat(pack())
                .containsExactly(KEY
                        + '|'
                        + (storedAt < 0 ? Tokens.account(OPERATOR, ACCOUNT, "", "") : jwt(storedAt, REVOKING)));
    }

    @Test
    void shouldBringADeletedAccountBackOnlyByAJwtFromAfterTheDeletion() {
        startFull();
        push(jwt(10, ""));
        delete(deletion(20));
        operated.close();
        startFull();

        assertThat(push(jwt(10, ""))).endsWith(DELETED);
        assertThat(push(jwt(20, ""))).endsWith(DELETED);
        synchronizeWith(KEY + '|' + jwt(15, ""));
        knockWithAnswer(jwt(15, "")).expect(REFUSED);

        assertThat(push(jwt(21, ""))).isEqualTo("jwt updated");
        knock().expect("PONG\r\n");
        assertThat(pack()).containsExactly(KEY + '|' + jwt(21, ""));
    }

    @Test
    void shouldDeleteOnlyTheAccountsThatWereSignedBeforeTheRequest() {
        NKey other = Tokens.key(NKey.Type.ACCOUNT);
        startFull();
        push(jwt(30, ""));
        operated.push(other, "");
        RawClient ofOther = operated.logIn(other);

        assertThat(delete(deletion(OPERATOR, 20, "", KEY, other.publicKey())))
                .isEqualTo("deleted 1 accounts, failed for 1 - jwt was re-issued after the delete");

        knock().expect("PONG\r\n");
        ofOther.expect(ENDED);
    }

    @Test
    void shouldRefuseADeletionOutsideOfItsValidity() {
        startFull();
        push(jwt(10, ""));

        assertThat(delete(deletion(OPERATOR, 20, ",'exp':" + operated.now(), KEY)))
                .endsWith("delete claim is expired");
        assertThat(delete(deletion(OPERATOR, 20, ",'nbf':" + (operated.now() + 60), KEY)))
                .endsWith("delete claim is not yet valid");
        knock().expect("PONG\r\n");
    }

    @Test
    void shouldOfferTheLatestDeletionEvenOfAnAccountThatItNeverHad() {
        startFull();

        delete(deletion(20));
        delete(deletion(15));

        assertThat(pack()).containsExactly('-' + KEY + '|' + deletion(20));
        assertThat(push(jwt(18, ""))).endsWith(DELETED);
    }

    @Test
    void shouldGiveNscPullOnlyAccounts() {
        startFull();
        delete(deletion(20));

        int answers = operated.system().request("$SYS.REQ.CLAIMS.PACK", "");

        assertThat(operated.system().next(answers).payload()).startsWith(SYSTEM.publicKey());
        assertThat(operated.system().next(answers).payload()).isEmpty();
    }

    @Test
    void shouldTakeOnlyAValidDeletionFromOtherServersAndPassItOn() {
        startFull();
        push(jwt(10, ""));
        RawClient client = operated.logIn(ACCOUNT);
        String forged = deletion(20).replaceFirst("[^.]+$", deletion(21).replaceFirst(".*\\.", ""));
        String expired = deletion(OPERATOR, 20, ",'exp':" + (Tokens.SIGNED + 30), KEY);

        synchronizeWith(
                '-' + KEY + '|' + deletion(9),
                '-' + KEY + '|' + forged,
                '-' + KEY + '|' + jwt(10, ""),
                '-' + KEY + '|' + deletion(STRANGER, 20, "", KEY),
                '-'
                        + KEY
                        + '|'
                        + deletion(
                                OPERATOR, 20, "", Tokens.key(NKey.Type.ACCOUNT).publicKey()),
                '-' + KEY + '|' + deletion(OPERATOR, 20, ",'nbf':" + (operated.now() + 60), KEY),
                '-' + SYSTEM.publicKey() + '|' + deletion(OPERATOR, 20, "", SYSTEM.publicKey()),
                "-../other|" + deletion(OPERATOR, 20, "", "../other"));
        client.expectSilenceUntilPong();

        synchronizeWith('-' + KEY + '|' + expired);
        client.expect(ENDED);
        assertThat(pack()).containsExactly('-' + KEY + '|' + expired);
    }

    @Test
    void shouldKeepTheClientsOfAnAccountThatWasDeletedAndSignedAgainElsewhere() {
        startFull();
        push(jwt(10, ""));
        RawClient client = operated.logIn(ACCOUNT);

        synchronizeWith('-' + KEY + '|' + deletion(20), KEY + '|' + jwt(30, ""));

        client.expectSilenceUntilPong();
    }

    @Test
    void shouldTakeNoDeletionFromOtherServersUnlessThatIsEnabled() {
        start("type: full, interval: '1s'");
        push(jwt(10, ""));

        synchronizeWith('-' + KEY + '|' + deletion(20));

        knock().expect("PONG\r\n");
    }

    @Test
    void shouldAgreeWithOtherServersOnTheGreaterOfTwoJwtsOfOneSecond() {
        List<String> ascending =
                Stream.of(jwt(10, ""), jwt(10, REVOKING)).sorted().toList();
        startFull();
        push(ascending.get(0));

        synchronizeWith(KEY + '|' + ascending.get(1));
        synchronizeWith(KEY + '|' + ascending.get(0));

        assertThat(pack()).containsExactly(KEY + '|' + ascending.get(1));
    }

    @Test
    void shouldReadATombstoneOfNatsServer() throws IOException {
        Files.writeString(folder.resolve(KEY + ".jwt.deleted"), deletion(20));
        startFull();

        synchronizeWith(KEY + '|' + jwt(15, ""));

        assertThat(pack()).containsExactly('-' + KEY + '|' + deletion(20));
    }

    @Test
    void shouldReadAndWriteTheLastJwtAsATombstone() throws IOException {
        Path tombstone = Files.writeString(folder.resolve(KEY + ".jwt.deleted"), jwt(10, ""));
        startFull();
        assertThat(push(jwt(10, ""))).endsWith(DELETED);
        assertThat(pack()).isEmpty();

        push(jwt(11, ""));
        delete(deletion(20));

        assertThat(tombstone).hasContent(jwt(11, ""));
    }

    @Test
    void shouldKeepAnAccountThatAnEarlierReleaseHasTakenAgainAfterItsDeletion() throws IOException {
        Files.writeString(folder.resolve(KEY + ".jwt.deleted"), jwt(10, ""));
        Files.writeString(folder.resolve(KEY + ".jwt"), jwt(10, ""));
        startFull();

        assertThat(push(jwt(10, ""))).isEqualTo("jwt updated");
        knock().expect("PONG\r\n");
    }

    @Test
    void shouldLeaveNoFileOfAHardDeletion() {
        start("type: full, allow_delete: true, hard_delete: true");
        push(jwt(10, ""));

        delete(deletion(20));

        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void shouldNotFetchADeletedAccountIntoACacheUntilItIsSignedAgain() {
        start("type: cache");
        RawClient client = knockWithAnswer(jwt(10, "")).expect("PONG\r\n");
        assertThat(delete(deletion(9))).endsWith("jwt was re-issued after the delete");

        delete(deletion(20));

        client.expect(ENDED);
        knockWithAnswer(jwt(10, "")).expect(REFUSED);
        knockWithAnswer(jwt(21, "")).expect("PONG\r\n");
    }

    @Test
    void shouldNotReplaceAnExpiredJwtInACacheByAnOlderOne() {
        start("type: cache");
        knockWithAnswer(jwt(10, "")).expect("PONG\r\n");

        push(Tokens.account(OPERATOR, ACCOUNT, "'iat':" + (Tokens.SIGNED + 20) + ",'exp':" + operated.now(), ""));

        knockWithAnswer(jwt(10, "")).expect(REFUSED);
    }
}
