package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static dev.natsbroker.broker.conformance.OperatedServer.limits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Who may do what. Each rule is tried twice, with one difference, which has to decide: so no refusal passes for another reason than its own.
 * In claims {@code '} stands for {@code "}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class WhoMayDoWhatTest {
    private static final NKey SIGNING = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey STRANGER = Tokens.key(NKey.Type.USER);
    private static final String ACCOUNTS = """
            accounts {
              SHOP {
                default_permissions: { publish: "public.>" }
                users: [
                  { user: owner, password: p, permissions: { publish: ">" } }
                  { user: guest, password: p }
                  { user: web, password: p, allowed_connection_types: [ WEBSOCKET ] }
                  { user: leaf, password: p, allowed_connection_types: [ LEAFNODE ] }
                  { user: webleaf, password: p, allowed_connection_types: [ LEAFNODE_WS ] }
                  { user: clerk, password: p, permissions: {
                      publish: { allow: "orders.>", deny: "orders.secret" }
                      subscribe: { allow: [ "orders.*", "jobs workers" ], deny: "orders.secret" } } }
                  { user: helper, password: p, permissions: { allow_responses: true } }
                ]
                exports: [
                  { stream: "news.>" }
                  { service: price, accounts: [ PARTNER ] }
                  { stream: "bills.*", account_token_position: 2 }
                ]
              }
              PARTNER {
                users: [ { user: partner, password: p } ]
                imports: [
                  { stream: { account: SHOP, subject: "news.tea" } }
                  { service: { account: SHOP, subject: price } }
                  { stream: { account: SHOP, subject: "bills.PARTNER" } }
                ]
              }
              RIVAL { users: [ { user: rival, password: p } ] }
              SYS { users: [ { user: admin, password: p } ] }
            }
            system_account: SYS
            websocket { listen: "127.0.0.1:-1", no_tls: true }
            leafnodes { listen: "127.0.0.1:-1" }
            """;

    private TestServer configured;
    private OperatedServer operated;

    @BeforeAll
    void start(@TempDir Path folder) {
        configured = TestServer.start(ACCOUNTS);
        operated = new OperatedServer(full(folder));
    }

    @AfterAll
    void stop() {
        configured.close();
        operated.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"ofConfiguredUsers", "ofSignedUsers", "ofTemplates", "ofSignedAccounts", "ofTypesOfClaims"})
    <T> void shouldAllowOneAndRejectTheOther(String rule, T allowed, T refused, Predicate<T> attempt) {
        assertThat(attempt.test(allowed)).as("%s: %s", rule, allowed).isTrue();
        assertThat(attempt.test(refused)).as("%s: %s", rule, refused).isFalse();
    }

    private static <T> Arguments rule(String name, T allowed, T refused, Predicate<T> attempt) {
        return Arguments.of(name, allowed, refused, attempt);
    }

    Stream<Arguments> ofConfiguredUsers() {
        return Stream.of(
                rule("password", "p", "q", password -> logsIn("owner", password)),
                rule("known user", "owner", "nobody", user -> logsIn(user, "p")),
                rule("connection type", "guest", "web", user -> logsIn(user, "p")),
                rule("client by WebSocket", "web", "webleaf", user -> logsInByWebSocket(user, "/")),
                rule("leaf node by WebSocket", "webleaf", "leaf", user -> logsInByWebSocket(user, "/leafnode")),
                rule("publish by list", "orders.1", "bills.1", subject -> may("clerk", pub(subject))),
                rule("deny wins", "orders.1", "orders.secret", subject -> reaches("clerk", subject, "owner")),
                rule("subscribe by list", "orders.*", "*.1", subject -> may("clerk", sub(subject))),
                rule("no inbox for free", "guest", "clerk", user -> may(user, sub("_INBOX.1"))),
                rule("queue group", "jobs workers", "jobs others", queue -> may("clerk", sub(queue))),
                rule("queue group only", "jobs workers", "jobs", queue -> may("clerk", sub(queue))),
                rule(
                        "deny behind a wildcard",
                        "orders.1",
                        "orders.secret",
                        subject -> reaches("owner", subject, "clerk", "orders.*")),
                rule("default permissions", "public.1", "orders.1", subject -> may("guest", pub(subject))),
                rule("own permissions win", "owner", "guest", user -> may(user, pub("orders.1"))),
                rule("respond where asked", pub("asked"), pub("elsewhere"), this::mayRespondAsConfigured),
                rule("respond once", pub("asked"), pub("asked").repeat(2), this::mayRespondAsConfigured),
                rule("reserved reply", "mine", "_R_.a.b", reply -> may("owner", pub("x " + reply))),
                rule("accounts are apart", "guest", "rival", user -> reaches("owner", "x", user)),
                rule("stream for importers", "partner", "rival", user -> reaches("owner", "news.tea", user)),
                rule("imported part", "news.tea", "news.rum", subject -> reaches("owner", subject, "partner")),
                rule("stream is one way", "owner", "partner", user -> reaches(user, "news.tea", "guest")),
                rule("service for importers", "partner", "rival", user -> reaches(user, "price", "owner")),
                rule("own token", "bills.PARTNER", "bills.RIVAL", subject -> reaches("owner", subject, "partner")),
                rule("ask about the server", "admin", "owner", user -> isAnswered(user, "SERVER.PING.VARZ")),
                rule(
                        "ask about an account",
                        "PING",
                        "SHOP",
                        name -> isAnswered("rival", "ACCOUNT." + name + ".CONNZ")));
    }

    Stream<Arguments> ofSignedUsers() {
        String revocation = "'revocations':{'%s':%d}";
        return Stream.of(
                rule(
                        "owner of the key",
                        USER,
                        STRANGER,
                        key -> isIn(operated.knock(operated.server().port(), user("", ""), key))),
                rule("expiry", "'exp':4000000000", "'exp':1700000001", this::isInWithTimes),
                rule("not before", "'nbf':1700000001", "'nbf':4000000000", this::isInWithTimes),
                rule("network", "'src':['127.0.0.0/8']", "'src':['10.0.0.0/8']", src -> isIn(user("", src))),
                rule(
                        "networks as text",
                        "'src':'10.0.0.0/8,127.0.0.0/8'",
                        "'src':'10.0.0.0/8'",
                        src -> isIn(user("", src))),
                rule("time of day", 0, 6, hours -> isIn(user("", windowIn(hours)))),
                rule(
                        "signed connection type",
                        "STANDARD",
                        "LEAFNODE",
                        type -> isIn(user("", "'allowed_connection_types':['" + type + "']"))),
                rule("proxy required", false, true, flag -> isIn(user("", "'proxy_required':" + flag))),
                rule(
                        "bearer",
                        false,
                        true,
                        flag -> isIn(user(limits("'disallow_bearer':" + flag), "'bearer_token':true"))),
                rule(
                        "revoked user",
                        STRANGER,
                        USER,
                        key -> isIn(user(revocation.formatted(key.publicKey(), Tokens.SIGNED), ""))),
                rule(
                        "all revoked",
                        Tokens.SIGNED - 1,
                        Tokens.SIGNED,
                        time -> isIn(user(revocation.formatted("*", time), ""))),
                rule("signing key", SIGNING, Tokens.key(NKey.Type.ACCOUNT), key -> isIn(signedBy(key))),
                rule("scope sets permissions", "", ",'pub':{'allow':['x']}", own -> isIn(scoped(own))),
                rule("scope sets limits", "", ",'src':['127.0.0.0/8']", own -> isIn(scoped(own))),
                rule("scope sets the proxy", "", ",'proxy_required':true", own -> isIn(scoped(own))),
                rule("scope without a template", "", ",'pub':{'allow':['x']}", own -> isIn(scoped("", own))),
                rule("template", "of.user", "of.other", subject -> may(operated.logIn(scoped("")), pub(subject))),
                rule(
                        "signed permissions",
                        "x",
                        "y",
                        subject -> may(operated.logIn(user("", "'sub':{'deny':['y']}")), sub(subject))),
                rule(
                        "signed defaults",
                        "'pub':{'allow':['x']}",
                        "",
                        own -> may(
                                operated.logIn(user("'default_permissions':{'pub':{'deny':['x']}}", own)), pub("x"))),
                rule("signed responses", pub("asked"), pub("elsewhere"), responses -> mayRespondAsSigned(1, responses)),
                rule(
                        "number of responses",
                        2,
                        1,
                        max -> mayRespondAsSigned(max, pub("asked").repeat(2))),
                rule("whole token", 0, 40, cut -> isIn(user("", "").replaceAll(".{" + cut + "}$", ""))),
                rule("list of subjects", "['x']", "'x'", deny -> isIn(user("", "'pub':{'deny':" + deny + "}"))),
                rule("valid subjects", "['a.b']", "['a..b']", deny -> isIn(user("", "'pub':{'deny':" + deny + "}"))),
                rule("nesting", "{'allow':['x']}", "['x']", rules -> isIn(user("", "'sub':" + rules))),
                rule(
                        "kind of token",
                        "user",
                        "activation",
                        type -> isIn(Tokens.sign(account(""), USER.publicKey(), type, "", "'subs':-1,'payload':-1"))),
                rule(
                        "kind of key",
                        true,
                        false,
                        byAccount -> isIn(Tokens.user(byAccount ? account("") : OPERATOR, USER, "", ""))));
    }

    Stream<Arguments> ofTemplates() {
        String assignment = ",'tags':['site:x']";
        return Stream.of(
                rule(
                        "subject()",
                        USER,
                        STRANGER,
                        key -> mayPublish("{'allow':['{{subject()}}']}", "", key.publicKey())),
                rule(
                        "account-name()",
                        "account",
                        "user",
                        name -> mayPublish("{'allow':['{{account-name()}}']}", "", name)),
                rule("account-subject()", true, false, this::mayPublishOnKeyOfAccount),
                rule(
                        "account-tag()",
                        "west",
                        "east",
                        region ->
                                mayPublish("{'allow':['{{account-tag(region)}}']}", ",'tags':['region:east']", region)),
                rule(
                        "deny by a tag",
                        "y",
                        "x",
                        subject -> mayPublish("{'deny':['{{tag(site)}}']}", assignment, subject)),
                rule(
                        "deny needs its tag",
                        assignment,
                        "",
                        tags -> isIn(scoped(template("{'deny':['{{tag(site)}}']}"), tags))),
                rule(
                        "nothing left to allow",
                        assignment,
                        "",
                        tags -> mayPublish("{'allow':['{{tag(site)}}']}", tags, "x")),
                rule(
                        "at most 4096 subjects",
                        64,
                        65,
                        count -> isIn(scoped(template("{'deny':['{{tag(a)}}.{{tag(b)}}']}"), tags(count)))));
    }

    Stream<Arguments> ofSignedAccounts() {
        String imported =
                ",'imports':[{'subject':'news','account':'" + account("").publicKey() + "','type':'stream'}]";
        String export = ",'exports':[{'subject':'news.*','type':'stream'}]";
        return Stream.of(
                rule("trusted operator", OPERATOR, Tokens.key(NKey.Type.OPERATOR), key -> opens(key, "", "")),
                rule("account expiry", "'exp':4000000000", "'exp':1700000001", exp -> opens(OPERATOR, exp, "")),
                rule("number of exports", 1, 0, max -> opens(OPERATOR, "", limits("'exports':" + max) + export)),
                rule("number of imports", 1, 0, max -> opens(OPERATOR, "", limits("'imports':" + max) + imported)),
                rule(
                        "wildcard exports",
                        true,
                        false,
                        flag -> opens(OPERATOR, "", limits("'exports':1,'wildcards':" + flag) + export)),
                rule("activation needed", "pay.b", "", subject -> imports("pay.b", subject, "")),
                rule("activation covers", "pay.*", "pay.a", subject -> imports("pay.*", subject, "")),
                rule(
                        "activation expiry",
                        "'exp':4000000000",
                        "'exp':1700000001",
                        exp -> imports("pay.b", "pay.b", exp)),
                rule("activation revoked", "'iat':101", "'iat':100", time -> imports("pay.b", "pay.b", time)),
                rule(
                        "activation is personal",
                        "",
                        "'sub':'" + SIGNING.publicKey() + "'",
                        other -> imports("pay.b", "pay.b", other)));
    }

    /** A claim of the wrong type must not count as missing. */
    Stream<Arguments> ofTypesOfClaims() {
        String scope = "'signing_keys':[{'key':'" + SIGNING.publicKey() + "','kind':%s}]";
        String service = "'authorization':{'auth_users':['" + USER.publicKey() + "'],%s}";
        return Stream.of(
                ofUser("'src':%s", "[]", "10"),
                ofUser("'src':%s", "['127.0.0.0/8']", "{'a':'127.0.0.0/8'}"),
                ofUser("'proxy_required':%s", "false", "'yes'"),
                ofUser("'bearer_token':%s", "true", "'true'"),
                ofUser("'times_location':%s", "'UTC'", "['UTC']"),
                ofUser("'resp':{'max':1,'ttl':%s}", "1000", "'1s'"),
                ofUser("'tags':[%s]", "'a:b'", "['a:b']"),
                ofUser("'issuer_account':%s", "''", "[]"),
                rule("time beyond 64 bits", "'nbf':1", "'nbf':1e30", this::isInWithTimes),
                ofAccount(service.formatted("'xkey':%s"), "''", "['X']"),
                ofAccount(service.formatted("'allowed_accounts':%s"), "['*']", "{'a':'*'}"),
                ofAccount(scope, "'user_scope'", "'other'"),
                ofAccount("'revocations':{'*':%s}", "1", "1e30"),
                ofAccount("'exports':[{'subject':'x','type':%s}]", "'service'", "'services'"),
                ofAccount("'exports':[{'subject':'*','type':'stream','account_token_position':%s}]", "1", "4294967297"),
                ofAccount("'mappings':{'a':%s}", "[{'subject':'b'}]", "'b'"));
    }

    private Arguments ofUser(String claim, String right, String wrong) {
        return rule(claim, right, wrong, value -> isIn(user("", claim.formatted(value))));
    }

    private Arguments ofAccount(String claim, String right, String wrong) {
        return rule(claim, right, wrong, value -> opens(OPERATOR, "", claim.formatted(value)));
    }

    // ---- attempts of any client ----

    private static String pub(String subject) {
        return "PUB " + subject + " 0\r\n\r\n";
    }

    private static String sub(String subject) {
        return "SUB " + subject + " 1\r\n";
    }

    private static boolean isIn(RawClient knocking) {
        String answer = knocking.readLine();
        assertThat(answer).isIn("PONG", "-ERR 'Authorization Violation'");
        return answer.equals("PONG");
    }

    private static boolean may(RawClient client, String operations) {
        String answer = client.send(operations + "PING\r\n").readLine();
        assertThat(answer).matches("PONG|-ERR 'Permissions Violation .*");
        return answer.equals("PONG");
    }

    private static boolean reaches(RawClient sender, String subject, RawClient receiver, String filter) {
        receiver.send(sub(filter)).expectSilenceUntilPong();
        sender.send(pub(subject) + "PING\r\n").readUntil("PONG");
        // A subscription that outlives the attempt would keep a later request from its "no responders".
        return receiver.send("UNSUB 1\r\nPING\r\n").readUntil("PONG").contains("MSG " + subject + ' ');
    }

    private static boolean mayRespond(RawClient helper, RawClient requester, String responses) {
        helper.send(sub("help")).expectSilenceUntilPong();
        requester.send(pub("help asked")).expectSilenceUntilPong();
        return may(helper.expect("MSG help 1 asked 0\r\n\r\n"), responses);
    }

    // ---- attempts of configured users ----

    private static String login(String user, String password) {
        return "\"user\":\"" + user + "\",\"pass\":\"" + password + '"';
    }

    private RawClient as(String user) {
        return configured.connect(login(user, "p")).expectSilenceUntilPong();
    }

    private boolean logsIn(String user, String password) {
        try (RawClient client = configured.open()) {
            return isIn(client.send("CONNECT {\"verbose\":false," + login(user, password) + "}\r\nPING\r\n"));
        }
    }

    private boolean logsInByWebSocket(String user, String path) {
        int port = configured.webSocketPort();
        try (WebSocketClient client =
                WebSocketClient.send(port, WebSocketClient.upgrade(port).replace("GET / ", "GET " + path + ' '))) {
            client.readInfo();
            client.send("CONNECT {\"verbose\":false,\"name\":\"far\"," + login(user, "p") + "}\r\nPING\r\n");
            return !new String(client.next().payload(), StandardCharsets.UTF_8)
                    .startsWith("-ERR 'Authorization Violation'");
        }
    }

    private boolean may(String user, String operations) {
        try (RawClient client = as(user)) {
            return may(client, operations);
        }
    }

    private boolean reaches(String from, String subject, String to) {
        return reaches(from, subject, to, ">");
    }

    private boolean reaches(String from, String subject, String to, String filter) {
        try (RawClient sender = as(from);
                RawClient receiver = as(to)) {
            return reaches(sender, subject, receiver, filter);
        }
    }

    private boolean mayRespondAsConfigured(String responses) {
        try (RawClient helper = as("helper");
                RawClient owner = as("owner")) {
            return mayRespond(helper, owner, responses);
        }
    }

    private boolean isAnswered(String user, String request) {
        try (JetStreamWire client =
                new JetStreamWire(configured, login(user, "p"), "\"headers\":true", "\"no_responders\":true")) {
            return !client.ask("$SYS.REQ." + request, "").headers().contains("503");
        }
    }

    // ---- attempts in operator mode, each with accounts of its own ----

    private NKey account(String nats) {
        NKey account = Tokens.key(NKey.Type.ACCOUNT);
        operated.push(account, nats);
        return account;
    }

    private String user(String ofAccount, String ofUser) {
        return Tokens.user(account(ofAccount), USER, "", ofUser);
    }

    private String signedBy(NKey key) {
        NKey account = account("'signing_keys':['" + SIGNING.publicKey() + "']");
        return Tokens.user(key, USER, "", "'issuer_account':'" + account.publicKey() + "'");
    }

    private String scoped(String own) {
        return scoped(template("{'allow':['of.{{name()}}']}"), own);
    }

    private static String template(String publish) {
        return ",'template':{'pub':" + publish + ",'subs':-1,'payload':-1}";
    }

    private String scoped(String template, String own) {
        return scopedUser(scopedAccount(template), own);
    }

    private NKey scopedAccount(String template) {
        return account("'tags':['region:west'],'signing_keys':[{'kind':'user_scope','key':'" + SIGNING.publicKey() + "'"
                + template + "}]");
    }

    private static String scopedUser(NKey account, String own) {
        return Tokens.sign(
                SIGNING, USER.publicKey(), "user", "", "'issuer_account':'" + account.publicKey() + "'" + own);
    }

    /** So many values for each of the tags a and b. */
    private static String tags(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "'a:" + i + "','b:" + i + "'")
                .collect(Collectors.joining(",", ",'tags':[", "]"));
    }

    private boolean mayPublish(String rules, String own, String subject) {
        return may(operated.logIn(scoped(template(rules), own)), pub(subject));
    }

    private boolean mayPublishOnKeyOfAccount(boolean isOwn) {
        NKey account = scopedAccount(template("{'allow':['{{account-subject()}}']}"));
        return may(operated.logIn(scopedUser(account, "")), pub((isOwn ? account : SIGNING).publicKey()));
    }

    private boolean mayRespondAsSigned(int max, String responses) {
        NKey account = account("");
        String helper = Tokens.user(account, USER, "", "'resp':{'max':" + max + ",'ttl':60000000000}");
        return mayRespond(operated.logIn(helper), operated.logIn(account), responses);
    }

    /** Three hours around the time that is so many hours away, in a zone where it is noon now. */
    private String windowIn(int hours) {
        long behind = operated.now() / 3600 % 24 - 12;
        return "'times':[{'start':'%d:00:00','end':'%d:00:00'}],'times_location':'Etc/GMT%+d'"
                .formatted(11 + hours, 14 + hours, behind);
    }

    private boolean isIn(String token) {
        return isIn(operated.knock(token));
    }

    private boolean isInWithTimes(String times) {
        return isIn(Tokens.user(account(""), USER, times, ""));
    }

    private boolean opens(NKey operator, String more, String nats) {
        NKey account = Tokens.key(NKey.Type.ACCOUNT);
        return operated.offer(Tokens.account(operator, account, more, nats))
                && isIn(Tokens.user(account, USER, "", ""));
    }

    /** Whether {@code pay.b} of a private export comes by an import, to an account that has a right to {@code pay.a} in any case. */
    private boolean imports(String subject, String activated, String more) {
        NKey exporter =
                account("'exports':[{'subject':'pay.>','type':'stream','token_req':true,'revocations':{'*':100}}]");
        NKey importer = Tokens.key(NKey.Type.ACCOUNT);
        String imports = "'imports':[" + imported(exporter, importer, "pay.a", "pay.a", "") + ','
                + imported(exporter, importer, subject, activated, more) + "]";
        return operated.offer(Tokens.account(OPERATOR, importer, "", imports))
                && reaches(operated.logIn(exporter), "pay.b", operated.logIn(importer), ">");
    }

    private static String imported(NKey exporter, NKey importer, String subject, String activated, String more) {
        String token = activated.isEmpty()
                ? ""
                : Tokens.sign(
                        exporter,
                        importer.publicKey(),
                        "activation",
                        more,
                        "'subject':'" + activated + "','kind':'stream'");
        return "{'subject':'%s','account':'%s','type':'stream','token':'%s'}"
                .formatted(subject, exporter.publicKey(), token);
    }
}
