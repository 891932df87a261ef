package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.BrokerApiDenials;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that may pass in one direction. The rules may come from the other server, and may name queue groups: an entry that is not a
 * plain subject matches no message. Immutable.
 */
final class SubjectGate {
    /** Null if all subjects are allowed. */
    private final byte @Nullable [][] allowed;

    private final byte[][] denied;

    private SubjectGate(@Nullable List<String> allowed, Stream<String> denied) {
        this.allowed = allowed == null ? null : filters(allowed.stream());
        this.denied = filters(BrokerApiDenials.addedTo(denied.toList()).stream());
    }

    /** Allows what {@code rules} allow, except {@code denied}. */
    static SubjectGate of(SubjectRules rules, List<String> denied) {
        return new SubjectGate(rules.allow(), Stream.concat(rules.deny().stream(), denied.stream()));
    }

    /** Allows everything except {@code denied}. */
    static SubjectGate without(List<String> denied) {
        return new SubjectGate(null, denied.stream());
    }

    /** Allows nothing. */
    static SubjectGate closed() {
        return new SubjectGate(List.of(), Stream.empty());
    }

    private static byte[][] filters(Stream<String> entries) {
        return entries.filter(Subjects::isValid)
                .map(entry -> entry.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    /** Whether a message with this subject passes. */
    boolean passes(byte[] buffer, int offset, int length) {
        return (allowed == null || matches(allowed, buffer, offset, length))
                && !matches(denied, buffer, offset, length);
    }

    private static boolean matches(byte[][] filters, byte[] buffer, int offset, int length) {
        for (byte[] filter : filters) {
            if (Subjects.matches(filter, 0, filter.length, buffer, offset, length)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a subscription to {@code subject} matches any subject that passes. */
    boolean passesPartOf(byte[] subject) {
        return (allowed == null || Stream.of(allowed).anyMatch(filter -> Subjects.collides(filter, subject)))
                && Stream.of(denied).noneMatch(filter -> Subjects.covers(filter, subject));
    }
}
