package dev.natsbroker.bench.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Runs system commands. */
final class Command {
    private Command() {}

    /** Runs the words of {@code line}, followed by arguments that may contain spaces. */
    static void run(String line, Object... arguments) throws IOException {
        List<String> words = Stream.concat(
                        Stream.of(line.split(" ", -1)), Stream.of(arguments).map(String::valueOf))
                .toList();
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int status = process.onExit().join().exitValue();
        if (status != 0) {
            throw new IOException("'" + String.join(" ", words) + "' ended with " + status + ": " + output.strip());
        }
    }
}
