package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.support.SubjectMatcher;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A subject of a partitioned stream, such as {@code orders.{customer}.>}.
 *
 * @param tokens with {@code *} for each variable
 * @param keyToken the index of the token that is the partition key; -1 if the key is not in the subject
 */
record KeyedSubject(List<String> tokens, String filter, int keyToken) {
    static KeyedSubject parse(String template, @Nullable String keyName) {
        List<String> written = List.of(template.split("\\.", -1));
        List<String> tokens =
                written.stream().map(token -> isVariable(token) ? "*" : token).toList();
        return new KeyedSubject(
                tokens, String.join(".", tokens), keyName == null ? -1 : written.indexOf("{" + keyName + "}"));
    }

    private static boolean isVariable(String token) {
        return token.length() > 2 && token.startsWith("{") && token.endsWith("}");
    }

    boolean matches(String subject) {
        return SubjectMatcher.matches(filter, subject);
    }

    /** The key in a subject that {@link #matches}. */
    String keyIn(String subject) {
        int start = 0;
        for (int i = 0; i < keyToken; i++) {
            start = endOfToken(subject, start) + 1;
        }
        return subject.substring(start, endOfToken(subject, start));
    }

    private static int endOfToken(String subject, int start) {
        int dot = subject.indexOf('.', start);
        return dot < 0 ? subject.length() : dot;
    }

    /** The number of the key among the {@code *} tokens, from 1, as the functions of a mapping count. */
    int keyWildcard() {
        return Collections.frequency(tokens.subList(0, keyToken + 1), "*");
    }

    /** The destination of a mapping from {@link #filter} that changes nothing. */
    String asDestination() {
        StringJoiner destination = new StringJoiner(".");
        int wildcards = 0;
        for (String token : tokens) {
            destination.add(token.equals("*") ? "{{wildcard(" + ++wildcards + ")}}" : token);
        }
        return destination.toString();
    }
}
