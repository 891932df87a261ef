package dev.natsbroker.app.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An old and a new system for each test, and the command between them. */
abstract class TwoSystems {

    Path folder;
    TestSystem old;
    TestSystem ours;

    TestSystem startOld(Path store) throws Exception {
        return TestSystem.ours(store);
    }

    @BeforeEach
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        old = startOld(folder.resolve("old"));
        ours = TestSystem.ours(folder.resolve("new"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        old.close();
        ours.close();
    }

    List<String> arguments(String... more) {
        List<String> all = new ArrayList<>(List.of("--from", old.url, "--to", ours.url, "--max-pause=60000"));
        all.addAll(List.of(more));
        return all;
    }

    /** Runs the command, checks its exit status and returns its output. */
    String migrate(int status, String... more) throws InterruptedException {
        return run(status, arguments(more));
    }

    static String run(int status, List<String> arguments) throws InterruptedException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int actual = new MigrateCommand(out, out::println).run(arguments);
        String text = bytes.toString(StandardCharsets.UTF_8);
        assertThat(actual).as("%s", text).isEqualTo(status);
        return text;
    }

    void assertCopied(String stream) {
        assertThat(ours.messages(stream)).isEqualTo(old.messages(stream));
        assertThat(ours.info(stream).last()).isEqualTo(old.info(stream).last());
    }
}
