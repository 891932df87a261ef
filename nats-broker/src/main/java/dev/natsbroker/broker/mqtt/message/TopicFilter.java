package dev.natsbroker.broker.mqtt.message;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A topic filter as subjects.
 *
 * @param subjects two for {@code a/#}, which also matches {@code a}
 * @param group the queue group of a shared subscription, else null. It includes the filter, because NATS merges the groups of one name.
 */
public record TopicFilter(List<String> subjects, @Nullable String group) {

    private static final String SHARE = "$share/";

    /** Parses a filter; null if it is invalid. */
    public static @Nullable TopicFilter parse(String text) {
        if (!text.startsWith(SHARE)) {
            return parse(text, null);
        }
        int end = text.indexOf('/', SHARE.length());
        String name = end < 0 ? null : Topics.toSubject(text.substring(SHARE.length(), end));
        return name == null ? null : parse(text.substring(end + 1), name + '.' + ShortHash.of(text));
    }

    private static @Nullable TopicFilter parse(String filter, @Nullable String group) {
        if (filter.isEmpty()) {
            return null;
        }
        String[] tokens = filter.split("/", -1);
        for (int i = 0; i < tokens.length; i++) {
            String token = switch (tokens[i]) {
                case "" -> "/";
                case "+" -> "*";
                case "#" -> i == tokens.length - 1 ? ">" : null;
                default -> Topics.toSubject(tokens[i]);
            };
            if (token == null) {
                return null;
            }
            tokens[i] = token;
        }
        String subject = String.join(".", tokens);
        return new TopicFilter(
                subject.endsWith(".>")
                        ? List.of(subject, subject.substring(0, subject.length() - 2))
                        : List.of(subject),
                group);
    }

    /** Whether it begins with a wildcard, and so matches no topic that begins with {@code $}. */
    public boolean beginsWithWildcard() {
        String subject = subjects.get(0);
        return subject.equals(">") || subject.equals("*") || subject.startsWith("*.");
    }

    /** Whether it matches the topic of this subject. */
    public boolean matches(String subject) {
        for (String filter : subjects) {
            if (Subjects.matches(filter, subject)) {
                return !(subject.startsWith("$") && beginsWithWildcard());
            }
        }
        return false;
    }
}
