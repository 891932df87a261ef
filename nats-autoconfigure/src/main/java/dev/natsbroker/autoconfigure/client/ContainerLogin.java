package dev.natsbroker.autoconfigure.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Credentials of a nats-server in a container, from its environment ({@code NATS_USER}, {@code NATS_PASSWORD}, {@code NATS_TOKEN}) or its
 * command ({@code --user}, {@code --pass}, {@code --auth}). The command takes precedence, because that is what the server reads.
 *
 * @param username user name; null if none
 * @param password password of the user; null if none
 * @param token token; null if none
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ContainerLogin(
        @Nullable String username,
        @Nullable String password,
        @Nullable String token) {
    private static final Set<String> FLAGS = Set.of("user", "pass", "auth");

    /** Extracts the credentials from {@code environment} and the arguments in {@code command}. */
    public static ContainerLogin of(Map<String, ? extends @Nullable String> environment, List<String> command) {
        Map<String, String> flags = flags(command);
        if (flags.isEmpty()) {
            return new ContainerLogin(
                    environment.get("NATS_USER"), environment.get("NATS_PASSWORD"), environment.get("NATS_TOKEN"));
        }
        return new ContainerLogin(flags.get("user"), flags.get("pass"), flags.get("auth"));
    }

    /** Parses flags as Go does: one or two dashes, with the value after an equals sign or in the next argument. */
    private static Map<String, String> flags(List<String> command) {
        Map<String, String> flags = new HashMap<>();
        for (int i = 0; i < command.size(); i++) {
            String word = command.get(i);
            int equals = word.indexOf('=');
            String name = (equals < 0 ? word : word.substring(0, equals)).replaceFirst("^--?", "");
            if (!word.startsWith("-") || !FLAGS.contains(name)) {
                continue;
            }
            if (equals >= 0) {
                flags.put(name, word.substring(equals + 1));
            } else if (i + 1 < command.size()) {
                flags.put(name, command.get(++i));
            }
        }
        return flags;
    }

    @Override
    public String toString() {
        return "ContainerLogin[username=" + username + "]";
    }
}
