package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The subjects of an account that have a verified sender. Immutable. */
final class VerifiedSubjects {
    private final byte[][] filters;

    VerifiedSubjects(List<String> filters) {
        this.filters = filters.stream()
                .map(filter -> filter.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    boolean match(Message message) {
        for (byte[] filter : filters) {
            if (Subjects.matches(
                    filter,
                    0,
                    filter.length,
                    message.subjectBuffer(),
                    message.subjectOffset(),
                    message.subjectLength())) {
                return true;
            }
        }
        return false;
    }
}
