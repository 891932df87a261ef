package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The syntax of subjects in permissions and mappings. */
public final class SubjectSyntax {
    private static final String SPACES = "\t\n\f\r ";

    private SubjectSyntax() {}

    /** Whether a subject has no empty token, no white space, and {@code >} only as its last token. */
    public static boolean isValid(String subject) {
        String[] tokens = subject.split("\\.", -1);
        for (int i = 0; i < tokens.length; i++) {
            String token = tokens[i];
            boolean misplaced = token.equals(">") && i < tokens.length - 1;
            if (token.isEmpty() || misplaced || token.chars().anyMatch(c -> SPACES.indexOf(c) >= 0)) {
                return false;
            }
        }
        return true;
    }

    /** Reads a permission subject or a list of them. */
    public static List<String> subjects(ConfigValue value, boolean queuesAllowed) {
        List<ConfigValue> elements = value.stringOrNull() == null ? value.arrayOrNull() : List.of(value);
        if (elements == null) {
            throw value.error(
                    "Expected subject permissions to be a subject, or array of subjects, got " + value.typeName());
        }
        List<String> subjects = new ArrayList<>();
        for (ConfigValue element : elements) {
            if (element.stringOrNull() == null) {
                throw element.error("Subject in permissions array cannot be cast to string");
            }
            subjects.add(element.string());
        }
        String problem = problem(subjects, queuesAllowed);
        if (problem != null) {
            throw value.error(problem);
        }
        return subjects;
    }

    /** Returns why a list of permission subjects is invalid; null if it is valid. */
    public static @Nullable String problem(List<String> subjects, boolean queuesAllowed) {
        for (String subject : subjects) {
            String problem = isValid(subject) ? null : problemOfEntry(subject, queuesAllowed);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** Checks an entry that is not a plain subject; subscribe permissions also allow a subject with a queue group. */
    private static @Nullable String problemOfEntry(String entry, boolean queuesAllowed) {
        String[] parts = entry.strip().split("\\s+");
        if (!queuesAllowed || parts.length != 2) {
            return "subject " + GoFormat.quote(entry) + " is not a valid subject";
        }
        if (!isValid(parts[0])) {
            return "subject " + GoFormat.quote(parts[0]) + " is not a valid subject";
        }
        return isValid(parts[1]) ? null : "queue " + GoFormat.quote(parts[1]) + " is not a valid queue";
    }
}
