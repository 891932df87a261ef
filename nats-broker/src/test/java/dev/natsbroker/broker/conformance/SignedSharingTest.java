package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.full;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exports and imports of an operator's accounts that overlap. In claims {@code '} stands for {@code "}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SignedSharingTest {
    private Path folder;
    private OperatedServer operated;

    @BeforeAll
    void start(@TempDir Path accounts) {
        folder = accounts;
        operated = new OperatedServer(full(folder));
    }

    @AfterAll
    void stop() {
        operated.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            'token_req':false | 'token_req':false          | true
            'token_req':true  | 'token_req':false          | true
            'token_req':false | 'token_req':true           | false
            'token_req':false | 'account_token_position':2 | false
            """)
    @Tag("full")
    void shouldLetTheNarrowExportDecide(String wide, String narrow, boolean isImported) throws IOException {
        assumeFalse(TestServer.isReference(), "nats-server refuses an account whose exports contain each other");
        NKey exporter = stored("'exports':[" + export("svc.>", wide) + ',' + export("svc.admin", narrow) + "]");
        NKey importer = account("'imports':[" + imported(exporter, "svc.admin", "admin") + "]");

        assertThat(arrivals(importer, "admin", exporter)).hasSize(isImported ? 1 : 0);
    }

    @Test
    void shouldImportOneServiceUnderTwoSubjects() {
        NKey exporter = exporter();
        NKey importer = account(
                "'imports':[" + imported(exporter, "svc.a", "one") + ',' + imported(exporter, "svc.a", "two") + "]");

        assertThat(arrivals(importer, "one", exporter)).containsExactly("svc.a");
        assertThat(arrivals(importer, "two", exporter)).containsExactly("svc.a");
    }

    @Test
    void shouldImportServicesOfTwoAccountsUnderOneSubject() {
        NKey first = exporter();
        NKey second = exporter();
        NKey importer =
                account("'imports':[" + imported(first, "svc.a", "one") + ',' + imported(second, "svc.b", "one") + "]");

        assertThat(arrivals(importer, "one", first)).containsExactly("svc.a");
        assertThat(arrivals(importer, "one", second)).containsExactly("svc.b");
    }

    @Test
    void shouldKeepTheFirstServiceOfAnAccountUnderOneSubject() throws IOException {
        assumeFalse(TestServer.isReference(), "nats-server refuses the whole account");
        NKey exporter = exporter();
        NKey importer = stored(
                "'imports':[" + imported(exporter, "svc.a", "one") + ',' + imported(exporter, "svc.b", "one") + "]");

        assertThat(arrivals(importer, "one", exporter)).containsExactly("svc.a");
    }

    private NKey exporter() {
        return account("'exports':[" + export("svc.*", "'name':'all'") + "]");
    }

    private NKey account(String nats) {
        NKey account = Tokens.key(NKey.Type.ACCOUNT);
        operated.push(account, nats);
        return account;
    }

    /** An account that the server finds in its folder, since it would refuse the update. */
    private NKey stored(String nats) throws IOException {
        NKey account = Tokens.key(NKey.Type.ACCOUNT);
        operated.close();
        Files.writeString(
                folder.resolve(account.publicKey() + ".jwt"),
                Tokens.account(OperatedServer.OPERATOR, account, "", nats));
        operated = new OperatedServer(full(folder));
        return account;
    }

    private static String export(String subject, String more) {
        return "{'subject':'%s','type':'service',%s}".formatted(subject, more);
    }

    private static String imported(NKey exporter, String subject, String local) {
        return "{'account':'%s','subject':'%s','local_subject':'%s','type':'service'}"
                .formatted(exporter.publicKey(), subject, local);
    }

    /** The subjects on which one message of the importer arrives in the account of the exporter. */
    private List<String> arrivals(NKey importer, String subject, NKey exporter) {
        RawClient service = operated.logIn(exporter).send("SUB svc.> 1\r\n").expectSilenceUntilPong();
        operated.logIn(importer).send("PUB " + subject + " 0\r\n\r\n").expectSilenceUntilPong();
        return service.send("PING\r\n")
                .readUntil("PONG")
                .lines()
                .filter(line -> line.startsWith("MSG "))
                .map(line -> line.split(" ", -1)[1])
                .toList();
    }
}
