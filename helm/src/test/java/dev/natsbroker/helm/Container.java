package dev.natsbroker.helm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A container of the server's image, run by Podman, which needs no daemon. */
record Container(String name) {

    private static final String IMAGE = "localhost/nats-broker";

    /** Starts the image with options of {@code podman run}, in place of an earlier container of this name. */
    static Container start(String name, List<String> options, List<String> arguments) {
        List<String> words =
                new ArrayList<>(List.of("podman", "run", "--detach", "--replace", "--pull=never", "--name", name));
        words.addAll(options);
        words.add(IMAGE);
        words.addAll(arguments);
        Command.attempt(words).outputOfSuccess();
        return new Container(name);
    }

    Command execute(List<String> command) {
        return Command.attempt(Stream.concat(Stream.of("podman", "exec", name), command.stream())
                .toList());
    }

    String shell(String script) {
        return execute(List.of("sh", "-c", script)).outputOfSuccess();
    }

    String log() {
        return Command.run("podman", "logs", name);
    }

    /** Sends the image's stop signal, kills the container after the grace period, and returns its exit status. */
    int stop(Duration grace) {
        Command.run("podman", "stop", "--time=" + grace.toSeconds(), name);
        return awaitExit();
    }

    int awaitExit() {
        return Integer.parseInt(Command.run("podman", "wait", name));
    }

    void kill() {
        Command.run("podman", "kill", name);
        awaitExit();
    }
}
