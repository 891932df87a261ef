package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The functions that stand for the hash of an account. */
@Tag("full")
class AccountFunctionsTest {
    private static final String OF_A = ShortHash.of("A");
    private static final String OF_B = ShortHash.of("B");

    private static RawClient listen(TestServer server, String user) {
        return server.connect("\"user\":\"" + user + "\"", "\"pass\":\"p\"")
                .send("SUB to.> 1\r\n")
                .expectSilenceUntilPong();
    }

    private static String publish(String subject) {
        return "PUB " + subject + " 0\r\n\r\n";
    }

    private static String message(String subject) {
        return "MSG " + subject + " 1 0\r\n\r\n";
    }

    @Test
    void shouldResolveThemInMappingsExportsAndImports() {
        try (EmbeddedServer server = EmbeddedServer.start("""
                        mappings { a: "to.{{account-hash()}}" }
                        authorization { users: [{user: g, password: p}] }
                        accounts {
                          A {
                            users: [{user: a, password: p}]
                            mappings { "m.{{account-hash()}}.*": "out.{{Account-Hash()}}.{{wildcard(1)}}" }
                            exports: [{stream: "out.{{account-hash()}}.*"}]
                          }
                          B {
                            users: [{user: b, password: p}]
                            imports: [{stream: {account: A, subject: "out.{{account-hash-import()}}.*"}, to: "to.{{account-hash()}}.*"}]
                          }
                        }
                        """);
                RawClient g = listen(server, "g");
                RawClient a = listen(server, "a");
                RawClient b = listen(server, "b")) {
            g.send(publish("a")).expect(message("to." + ShortHash.of("$G")));
            a.send(publish("m." + OF_A + ".x"));
            b.expect(message("to." + OF_B + ".x"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mappings { "a.{{account-hash-import()}}": b }
            mappings { a: "b.{{account-hash(1)}}" }
            accounts { A { exports: [{stream: "{{account-hash-import()}}"}] } }
            accounts { A { exports: [{stream: ">"}] }, B { imports: [{stream: {account: A, subject: a}, prefix: "{{account-hash-leaf-remote()}}"}] } }
            leafnodes { remotes: [{url: "nats://127.0.0.1:1", deny_exports: "{{account-hash-import()}}"}] }
            """)
    void shouldRefuseOneWhereItHasNoValue(String conf) {
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(conf, BrokerOptions.defaults())
                .options();

        assertThatThrownBy(NatsBroker.builder().options(options)::check)
                .hasMessageContainingAll("{{account-hash", "is not available");
    }

    @Test
    void shouldRefuseOneInAStream(@TempDir Path folder) {
        try (EmbeddedServer server = EmbeddedServer.start("jetstream { store_dir: '" + folder + "' }");
                JetStreamWire js = new JetStreamWire(server)) {
            assertThat(js.api(
                            "STREAM.CREATE.S",
                            "{'name':'S','subject_transform':{'src':'S','dest':'{{account-hash()}}'}}"))
                    .contains("\"error\"");
        }
    }

    @Test
    void shouldResolveThemInJwtsAndKeepAnActivationToItsSubject(@TempDir Path folder) {
        NKey exporter = Tokens.key(NKey.Type.ACCOUNT);
        NKey importer = Tokens.key(NKey.Type.ACCOUNT);
        String granted = "to.{{account-hash-import()}}.mine";
        String activation = Tokens.sign(
                exporter, importer.publicKey(), "activation", "", "'kind':'stream','subject':'" + granted + "'");
        String prefix = "to." + ShortHash.of(exporter.publicKey());
        try (OperatedServer operated =
                new OperatedServer(EmbeddedServer.start(OperatedServer.conf(OperatedServer.full(folder))))) {
            operated.push(
                    exporter, "'exports':[{'subject':'to.{{account-hash()}}.*','type':'stream','token_req':true}]");
            operated.push(importer, """
                    'imports':[{'type':'stream','account':'%1$s','subject':'%2$s','token':'%3$s'},
                    {'type':'stream','account':'%1$s','subject':'to.{{account-hash-import()}}.other'}]""".formatted(exporter.publicKey(), granted, activation));
            RawClient reader = operated.logIn(importer).send("SUB to.> 1\r\n").expectSilenceUntilPong();

            operated.logIn(exporter).send(publish(prefix + ".other") + publish(prefix + ".mine"));

            reader.expect(message(prefix + ".mine"));
        }
    }

    /** A hub that does not name its account leaves the token open, so all of its values are denied. */
    @ParameterizedTest
    @ValueSource(strings = {"B", ""})
    void shouldResolveThemInTheDenyListsOfARemote(String hubAccount) {
        String denied = "\"to.{{account-hash()}}.{{account-hash-leaf-remote()}}\"";
        String subject = "to." + OF_A + "." + OF_B;
        try (ScriptedHub hub = new ScriptedHub();
                EmbeddedServer server =
                        EmbeddedServer.start("accounts { A { users: [{user: a, password: p}] } }\nleafnodes { "
                                + hub.remote("account: A, deny_imports: " + denied + ", deny_exports: " + denied)
                                + " }");
                LeafPeer peer = hub.admit(",\"remote_account\":\"" + hubAccount + "\"");
                RawClient client = listen(server, "a")) {
            peer.send("LS+ to.>\r\nLMSG " + subject + " 0\r\n\r\nLMSG to.done 0\r\n\r\n")
                    .sync();
            client.expect(message("to.done"));

            client.send(publish(subject) + publish("to.done"));

            assertThat(peer.readUntil("LMSG to.done 0")).doesNotContain("LMSG " + subject);
        }
    }

    @Test
    void shouldResolveThemInTheDenyListOfALeafNodeAsThatMeansThem() {
        String denied = "to." + ShortHash.of("AL") + "." + ShortHash.of("$G");
        try (EmbeddedServer server = EmbeddedServer.start("leafnodes { listen: '127.0.0.1:-1' }");
                LeafPeer leaf = LeafPeer.join(
                        server, "L", ",\"deny_pub\":[\"to.{{account-hash()}}.{{account-hash-leaf-remote()}}\"]");
                RawClient client = server.connect()) {
            leaf.send("LS+ to.>\r\n").sync();

            client.send(publish(denied) + publish("to.done"));

            assertThat(leaf.readUntil("LMSG to.done 0")).doesNotContain("LMSG " + denied);
        }
    }
}
