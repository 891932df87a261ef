package dev.natsbroker.broker.monitoring.findings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class JwtChecksTest {
    private static final String SOON =
            "'exp':" + CheckedServer.START.plus(Duration.ofDays(20)).getEpochSecond();

    private final NKey operator = Tokens.key(NKey.Type.OPERATOR);
    private final NKey system = Tokens.key(NKey.Type.ACCOUNT);
    private final NKey exporter = Tokens.key(NKey.Type.ACCOUNT);
    private final NKey importer = Tokens.key(NKey.Type.ACCOUNT);

    @TempDir
    private Path folder;

    /** The arguments are the expiries. */
    private String conf(String ofOperator, String ofAccount, String ofActivation) {
        String activation = Tokens.sign(
                exporter, importer.publicKey(), "activation", ofActivation, "'subject':'news','kind':'stream'");
        String imports = "'imports':[{'subject':'news','type':'stream','account':'%s','token':'%s'}]"
                .formatted(exporter.publicKey(), activation);
        return "server_name: S\noperator: '%s'\nsystem_account: %s\nresolver: MEMORY\nresolver_preload { %2$s: '%s', %s: '%s', %s: '%s' }\n"
                .formatted(
                        Tokens.sign(operator, operator.publicKey(), "operator", ofOperator, ""),
                        system.publicKey(),
                        Tokens.account(operator, system, "", ""),
                        exporter.publicKey(),
                        Tokens.account(
                                operator,
                                exporter,
                                "",
                                "'exports':[{'subject':'news','type':'stream','token_req':true}]"),
                        importer.publicKey(),
                        Tokens.account(operator, importer, ofAccount, imports));
    }

    private CheckedServer start(String conf) {
        return new CheckedServer(folder.resolve("nats.conf"), conf);
    }

    @Test
    void shouldTellAnAccountOfItsJwtAndItsActivationUntilTheyAreRenewed() {
        try (CheckedServer server = start(conf("", SOON, ""))) {
            server.expectOne(
                    "warning: The JWT of the account expires in 20 days", "put it into resolver_preload and reload");
            Findings findings = new Findings(server.broker().view());
            assertThat(findings.of(importer.publicKey())).hasSize(1);
            assertThat(findings.of(exporter.publicKey())).isEmpty();

            server.reload(conf("", "", SOON));
            server.expectOne("warning: The activation of the import news expires in 20 days", "Put a new activation");

            server.reload(conf("", "", ""));
            server.expect();
        }
    }

    @Test
    void shouldForgetAnAccountThatWasLeftToExpire() {
        try (CheckedServer server = start(conf("", SOON, SOON))) {
            server.pass(Duration.ofDays(21));
            server.expect(
                    "problem: The JWT of the account has expired",
                    "problem: The activation of the import news has expired",
                    "warning: Server S has had 1 failure to load an account");

            server.pass(Duration.ofDays(7));
            server.expect();
        }
    }

    @Test
    void shouldFindTheJwtOfTheOperatorUntilTheServerHasANewOne() {
        try (CheckedServer server = start(conf(SOON + ",'iat':" + CheckedServer.START.getEpochSecond(), "", ""))) {
            server.expectOne("warning: The JWT of operator operator expires in 20 days", "reload it");

            server.reload(conf("", "", ""));
            server.expect();
        }
    }

    @Test
    void shouldFindTheCredentialsOfALeafNodeRemoteUntilTheNewOnesAreLoaded() throws IOException {
        NKey user = Tokens.key(NKey.Type.USER);
        String creds = "---BEGIN JWT---\n%s\n---END JWT---\n---BEGIN SEED---\n" + user.seed() + "\n---END SEED---\n";
        Path file =
                Files.writeString(folder.resolve("leaf.creds"), creds.formatted(Tokens.user(exporter, user, SOON, "")));
        try (CheckedServer hub = new CheckedServer(
                        folder.resolve("hub.conf"), conf("", "", "") + "leafnodes { listen: '127.0.0.1:-1' }");
                CheckedServer leaf = start(
                        "server_name: L\nping_interval: 1h\nleafnodes { remotes: [{url: '%s', credentials: '%s'}] }"
                                .formatted(hub.broker().leafNodeUri(), file))) {
            String expiry = "warning: The JWT in " + file + " of L expires in";
            leaf.expectOne(expiry, "Replace the credentials file, and reload");

            leaf.write(file, creds.formatted(Tokens.user(exporter, user, "", "")));
            leaf.pass(Duration.ofSeconds(30));
            leaf.expect("warning: Server L has not loaded the changed credentials file", expiry);

            leaf.reload();
            leaf.expect();
        }
    }
}
