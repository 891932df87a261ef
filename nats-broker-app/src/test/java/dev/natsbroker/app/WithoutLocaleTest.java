package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server without its launcher, in a JVM that takes variables, arguments and file names as ASCII. */
@Tag("full")
@Tag("executable")
@EnabledOnOs(OS.LINUX)
class WithoutLocaleTest {
    private static final String REMEDY = "start it with LC_ALL=C.UTF-8";

    @TempDir
    Path folder;

    static Stream<String> passwords() {
        return Stream.of(
                "echo 'authorization { user: app, password: $P }' >conf; export P=grün-42; $server -c conf",
                "$server --user app --pass grün-42 --name ''",
                "export NATS_BROKER_AUTHORIZATION_USER=app NATS_BROKER_AUTHORIZATION_PASSWORD=grün-42; $server",
                "echo 'nats.broker.authorization: {user: app, password: \"${P}\"}' >application.yaml;"
                        + " export P=grün-42; $server");
    }

    @ParameterizedTest
    @MethodSource("passwords")
    void shouldRefuseAGarbledPasswordWithoutShowingIt(String script) throws Exception {
        assertThat(failureOf(script)).contains("is not ASCII", REMEDY).doesNotContain("n-42", "Exception");
    }

    @ParameterizedTest
    @MethodSource("passwords")
    void shouldAcceptOnlyTheRightPasswordAfterTheRemedy(String script) throws Exception {
        try (ChildServer server = start("LC_ALL=C.UTF-8; " + script)) {
            int port = server.awaitReady();

            assertThat(logIn(port, "grün-42")).isEqualTo("PONG");
            assertThat(logIn(port, "grön-42")).contains("Authorization Violation");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo 'jetstream { store_dir: grün }' >conf; $server -c conf",
                "echo 'include grün' >conf; $server -c conf",
                "echo 'tls { cert_file: grün, key_file: grün }' >conf; $server -c conf"
            })
    void shouldSayWhyItCannotOpenAFile(String script) throws Exception {
        assertThat(failureOf(script)).contains("grün", REMEDY).doesNotContain("Exception");
    }

    @ParameterizedTest
    @CsvSource({"-js -sd grün, 7", "-c grün, 6", "--signal reload=grün, 6"})
    void shouldNameAGarbledArgument(String arguments, int position) throws Exception {
        assertThat(failureOf("$server " + arguments))
                .contains("argument " + position + " is not ASCII", REMEDY)
                .doesNotContain("Exception");
    }

    @Test
    void shouldNotStoreInAnotherDirectory() throws Exception {
        assertThat(failureOf("mkdir grün; cd grün; $server -js -sd data")).contains("working directory", REMEDY);
        assertThat(folder.resolve("gr??n")).doesNotExist();
    }

    @Test
    void shouldNotStartEmptyBesideAStoreThatWasKeptInAnotherDirectory() throws Exception {
        assertThat(failureOf("mkdir -p grün 'gr??n/data/jetstream'; cd grün; LC_ALL=C.UTF-8; $server -js -sd data"))
                .contains("gr??n/data/jetstream': move that directory to");
    }

    @Test
    void shouldNameAGarbledSettingWithoutItsValue() throws Exception {
        try (ChildServer server = start("export SECRET=grün-42; $server")) {
            assertThat(server.awaitLine("[WRN]")).contains("SECRET", REMEDY).doesNotContain("n-42");
        }
    }

    @Test
    void shouldReadTheNamesInAStoreOfNatsServer() throws Exception {
        String script = """
                stream=jetstream/Büro/streams/Aufträge; mkdir -p $stream; echo {} >$stream/meta.inf
                $server -js -sd . --takeover_dry_run
                """;
        try (ChildServer server = start(script)) {
            assertThat(server.awaitOutput()).anyMatch(line -> line.contains("Büro > Aufträge"));
        }
    }

    private ChildServer start(String script) throws IOException {
        String whole = "export LC_ALL=C; " + script.replace("$server", "exec \"$@\" -a 127.0.0.1 -p -1");
        return ChildServer.startThrough(whole, folder);
    }

    private String failureOf(String script) throws Exception {
        try (ChildServer server = start(script)) {
            assertThat(server.awaitExit()).isEqualTo(1);
            return String.join("\n", server.awaitOutput());
        }
    }

    private static String logIn(int port, String password) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port);
                BufferedReader lines =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
            String connect = "CONNECT {\"verbose\":false,\"user\":\"app\",\"pass\":\"" + password + "\"}\r\nPING\r\n";
            socket.getOutputStream().write(connect.getBytes(StandardCharsets.UTF_8));
            assertThat(lines.readLine()).startsWith("INFO");
            return String.valueOf(lines.readLine());
        }
    }
}
