package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.CalloutService.ISSUER;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.CalloutService.Grant;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only {@code auth_users} see the requests of an auth callout, which have passwords, and only they can answer. */
@Tag("full")
class CalloutSecrecyTest {
    private static final String REQUESTS = "$SYS.REQ.USER.AUTH";
    private static final String ALICE = ",'user':'alice','pass':'secret'";
    private static final String BEARER = "'bearer_token':true";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private TestServer server;

    @TempDir
    private Path folder;

    @BeforeEach
    void skipReference() {
        assumeFalse(TestServer.isReference(), "nats-server before 2.15.3 shows the requests to everybody");
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        opened.add(closeable);
        return closeable;
    }

    /** Users and the service share an account. The service gives all users its own name. */
    private void start(String callout, String more) throws IOException {
        server = keep(TestServer.start("""
                accounts { APP { jetstream: enabled, users: [ { user: auth, password: auth }, { user: own, password: own } ] }, FAR {} }
                authorization { timeout: 20, auth_callout { issuer: %s, account: APP, auth_users: [ auth, relay ], %s } }
                %s
                """.formatted(ISSUER.publicKey(), callout, more)));
        keep(new CalloutService(server, false, request -> new Grant("'aud':'APP','name':'auth'", "")));
    }

    private JetStreamWire as(String user) {
        return keep(new JetStreamWire(server, "\"user\":\"" + user + '"', "\"pass\":\"" + user + '"'));
    }

    private void logInAlice() throws IOException {
        assertThat(keep(LoginPeer.open(server, Port.CLIENT, false)).logIn(ALICE))
                .isEqualTo("APP");
    }

    private static void assertExcluded(RawClient client) {
        for (String subject : List.of(REQUESTS, "$SYS._INBOX.a")) {
            client.send("SUB " + subject + " 9\r\n")
                    .expect("-ERR 'Permissions Violation for Subscription to \"" + subject + "\"'\r\n")
                    .send("PUB " + subject + " 0\r\n\r\n")
                    .expect("-ERR 'Permissions Violation for Publish to \"" + subject + "\"'\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mallory", "own"})
    void shouldShowAUserOfTheAccountEverythingButRequestsAndResponses(String user) throws IOException {
        start("allowed_accounts: [ FAR ]", "");
        RawClient watcher = keep(server.connect("\"user\":\"" + user + '"', "\"pass\":\"own\""));
        watcher.send("SUB > 1\r\n").expectSilenceUntilPong();

        LoginPeer alice = keep(LoginPeer.open(server, Port.CLIENT, false));
        alice.connect(ALICE);
        alice.send("PUB done 0\r\n\r\n");

        watcher.expect("MSG done 1 0\r\n\r\n");
        assertExcluded(watcher);
    }

    @Test
    void shouldShowThemToEachOfTheAuthUsers() throws IOException {
        start("", "");
        JetStreamWire second = as("auth");
        int requests = second.listen(REQUESTS);
        second.expectNothing(requests);

        logInAlice();

        assertThat(second.next(requests).reply()).startsWith("$SYS._INBOX.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"edge", "relay"})
    void shouldShowThemToAUserOfTheLeafNodePortOnlyIfItIsOneOfTheAuthUsers(String user) throws IOException {
        start("", """
                leafnodes { listen: "127.0.0.1:-1", authorization { users: [
                  { user: edge, password: p, account: APP }, { user: relay, password: p, account: APP } ] } }""");
        LoginPeer leaf = keep(LoginPeer.open(server, Port.LEAF, false));
        leaf.connect(",'user':'" + user + "','pass':'p'");
        leaf.send("LS+ >\r\nPING\r\n");
        leaf.readUntil("PONG"::equals);

        as("mallory").post("done", "");

        assertThat(leaf.readUntil(line -> line.startsWith("LMSG ")))
                .startsWith("LMSG " + (user.equals("relay") ? REQUESTS : "done"));
    }

    @ParameterizedTest
    @ValueSource(strings = {">", "$SYS.>", REQUESTS, "*._INBOX.*"})
    void shouldLetOnlyAuthUsersStoreThemInAStream(String subject) throws IOException {
        start("", "jetstream { store_dir: '" + folder + "' }");
        JetStreamWire user = as("mallory");
        String spy = "{'name':'S','no_ack':true,'storage':'memory','subjects':['" + subject + "']}";

        assertThat(user.api("STREAM.CREATE.S", spy)).contains("auth callout", "auth_users");
        user.stream("S", "'no_ack':true,'storage':'memory','subjects':['*.*.created','$SYS.ACCOUNT.*.CONNECT']");
        assertThat(user.api("STREAM.UPDATE.S", spy)).contains("auth callout");

        assertThat(as("auth").api("STREAM.UPDATE.S", spy)).doesNotContain("error");
    }

    @Test
    void shouldHoldInOperatorModeAfterAnUpdateOfTheDefaultPermissions() throws IOException {
        // given a user from before the callout, and one that the callout has admitted
        NKey serviceUser = Tokens.key(NKey.Type.USER);
        String callout = "'authorization':{'auth_users':['" + serviceUser.publicKey() + "']}";
        OperatedServer operated = keep(new OperatedServer(OperatedServer.full(folder)));
        operated.push(ISSUER, "");
        RawClient early = operated.logIn(ISSUER);
        operated.push(ISSUER, callout);
        keep(new CalloutService(
                operated.server(),
                new RestrictedPeer.Login("", Tokens.user(ISSUER, serviceUser, "", BEARER), null, false),
                request -> new Grant("", "'subs':-1,'data':-1,'payload':-1")));
        RawClient admitted = operated.logIn(ISSUER);
        List.of(early, admitted).forEach(client -> client.send("SUB > 1\r\n").expectSilenceUntilPong());

        // when
        operated.push(ISSUER, callout + ",'default_permissions':{'pub':{'deny':['x']}}");
        operated.logIn(Tokens.user(ISSUER, USER, "", "")).send("PUB done 0\r\n\r\n");

        // then
        List.of(early, admitted).forEach(client -> assertExcluded(client.expect("MSG done 1 0\r\n\r\n")));
    }
}
