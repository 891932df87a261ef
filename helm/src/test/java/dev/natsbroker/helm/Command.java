package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A program that has ended, with what it printed. */
record Command(List<String> words, int status, String output) {

    private static final long LIMIT_SECONDS = 120;

    /** Runs a program that must succeed, and returns what it printed. */
    static String run(String... words) {
        return attempt(List.of(words)).outputOfSuccess();
    }

    static Command attempt(List<String> words) {
        try {
            // Not a pipe, which a container would keep open after the program that started it has ended.
            Path output = Files.createTempFile("command", ".log");
            Process process = new ProcessBuilder(words)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                boolean ended = process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
                String printed = Files.readString(output).strip();
                assertThat(ended)
                        .withFailMessage("%s has not ended within %d s:%n%s", words, LIMIT_SECONDS, printed)
                        .isTrue();
                return new Command(words, process.exitValue(), printed);
            } finally {
                process.destroyForcibly();
                Files.delete(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + words, e);
        }
    }

    String outputOfSuccess() {
        assertThat(status).as("status of %s:%n%s%n", words, output).isZero();
        return output;
    }
}
