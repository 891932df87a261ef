package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.SYSTEM;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Updates and deletions of accounts with each kind of resolver, as with nats-server 2.15.1. */
class ClaimsRequestsTest {
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final String ENDED = "-ERR 'Account Authentication Expired'\r\n";

    @TempDir
    private Path folder;

    private String resolver(String type) {
        return type.equals("MEMORY") ? "resolver: MEMORY" : "resolver { type: " + type + ", dir: '" + folder + "' }";
    }

    private static String rejection(JsonNode answer) {
        return answer.at("/error/description").asString("");
    }

    @ParameterizedTest
    @CsvSource({"full,$SYS", "cache,$SYS", "MEMORY,$SYS", "MEMORY,$SYS.REQ"})
    @Tag("full")
    void shouldTakeAnUpdateOnTheSubjectOfTheAccount(String type, String prefix) {
        try (OperatedServer operated = new OperatedServer(resolver(type), ACCOUNT)) {
            RawClient client = operated.logIn(ACCOUNT);
            String token = Tokens.account(OPERATOR, ACCOUNT, "", "'revocations':{'*':" + Tokens.SIGNED + "}");
            String subject = prefix + ".ACCOUNT.%s.CLAIMS.UPDATE";

            JsonNode wrong = operated.system()
                    .ask(subject.formatted(SYSTEM.publicKey()), token)
                    .json();
            JsonNode right = operated.system()
                    .ask(subject.formatted(ACCOUNT.publicKey()), token)
                    .json();

            assertThat(rejection(wrong)).endsWith("subject does not match jwt content");
            assertThat(right.at("/data/message").asString("")).startsWith("jwt updated");
            client.expect("-ERR 'User Authentication Revoked'\r\n");
        }
    }

    @Test
    void shouldAddNoAccountToThoseInMemory() {
        try (OperatedServer operated = new OperatedServer(resolver("MEMORY"))) {
            String subject = "$SYS.REQ.ACCOUNT." + ACCOUNT.publicKey() + ".CLAIMS.UPDATE";

            assertThat(operated.system()
                            .ask(subject, Tokens.account(OPERATOR, ACCOUNT, "", ""))
                            .payload())
                    .contains("jwt update skipped");
            operated.knock(Tokens.user(ACCOUNT, USER, "", "")).expect("-ERR 'Authorization Violation'\r\n");
        }
    }

    @Test
    void shouldGivePreloadedAccountsToo() {
        try (OperatedServer operated = new OperatedServer(full(folder), ACCOUNT)) {
            String subject = "$SYS.REQ.ACCOUNT." + ACCOUNT.publicKey() + ".CLAIMS.LOOKUP";

            assertThat(operated.system().ask(subject, "").payload())
                    .isEqualTo(Tokens.account(OPERATOR, ACCOUNT, "", ""));
        }
    }

    @Test
    void shouldDeleteFromAFolderAndAnswerARepetitionAlike() {
        try (OperatedServer operated = new OperatedServer(full(folder))) {
            operated.push(ACCOUNT, "");
            RawClient client = operated.logIn(ACCOUNT);

            JsonNode first = operated.delete(OPERATOR, OPERATOR, ACCOUNT.publicKey());
            JsonNode second = operated.delete(OPERATOR, OPERATOR, ACCOUNT.publicKey());

            assertThat(first.at("/data/message").asString("")).isEqualTo("deleted 1 accounts");
            assertThat(second.path("data")).isEqualTo(first.path("data"));
            client.expect(ENDED).expectClosed();
        }
    }

    @Test
    void shouldDeleteFromACache() {
        try (OperatedServer operated = new OperatedServer(resolver("cache"))) {
            // given
            JetStreamWire system = operated.system();
            int questions = system.listen("$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP");
            system.expectNothing(questions);
            RawClient client = operated.knock(Tokens.user(ACCOUNT, USER, "", ""));
            system.post(system.next(questions).reply(), Tokens.account(OPERATOR, ACCOUNT, "", ""));
            client.expect("PONG\r\n");

            // when
            operated.delete(OPERATOR, OPERATOR, ACCOUNT.publicKey());

            // then
            client.expect(ENDED).expectClosed();
            assertThat(system.ask("$SYS.REQ.CLAIMS.LIST", "").payload()).doesNotContain(ACCOUNT.publicKey());
        }
    }

    @Test
    void shouldSayWhyItDeletesNothing() {
        NKey stranger = Tokens.key(NKey.Type.OPERATOR);
        try (OperatedServer operated = new OperatedServer(full(folder))) {
            operated.push(ACCOUNT, "");

            assertThat(rejection(operated.delete(stranger, stranger, ACCOUNT.publicKey())))
                    .isEqualTo("delete accounts request by " + stranger.publicKey() + " failed - not trusted");
            assertThat(rejection(operated.delete(OPERATOR, stranger, ACCOUNT.publicKey())))
                    .endsWith("not self signed");
            assertThat(rejection(operated.delete(OPERATOR, OPERATOR, "nonsense")))
                    .endsWith("malformed request");
            assertThat(rejection(operated.delete(OPERATOR, OPERATOR, SYSTEM.publicKey())))
                    .endsWith("not allowed to delete system account");
            operated.logIn(ACCOUNT);
        }
    }

    @Test
    void shouldDeleteNothingUnlessThatIsEnabled() {
        try (OperatedServer operated = new OperatedServer(resolver("full"))) {
            assertThat(rejection(operated.delete(OPERATOR, OPERATOR, ACCOUNT.publicKey())))
                    .endsWith("delete must be enabled in server config");
        }
    }

    @Test
    void shouldNotPretendToDeleteAPreloadedAccount() {
        assumeFalse(TestServer.isReference(), "nats-server deletes it until its next start");
        try (OperatedServer operated = new OperatedServer(full(folder), ACCOUNT)) {
            assertThat(rejection(operated.delete(OPERATOR, OPERATOR, ACCOUNT.publicKey())))
                    .contains("resolver_preload");
        }
    }
}
