package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.BrokerApiDenials;
import dev.natsbroker.broker.auth.ResponsePermits;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The permissions that determine which subjects cross a leaf node connection. Thread-safe. */
final class LeafRules {
    private static final SubjectGate WITHOUT_REPLICAS = SubjectGate.without(List.of("$NRG.>"));

    /** An entry {@code "subject queue"} that denies messages to the other side. */
    private record QueueDeny(byte[] subject, byte[] queue) {}

    private final SubjectGate out;
    private final SubjectGate in;
    private final QueueDeny[] deniedGroups;

    private final @Nullable ResponsePermits responses;
    private final boolean isSystem;
    /** Whether subjects that do not begin with {@code $} always cross. */
    private final boolean isOpen;

    /**
     * The rules of one side.
     *
     * @param out the permitted subjects of outbound messages
     * @param in the permitted subjects of inbound messages
     * @param responses the requests that the remote side may additionally respond to; null if its user has no such permission
     * @param apart the JetStream subjects that are local to each side
     * @param isSystem whether the connection belongs to the system account
     * @param isHub whether the other side is the hub
     */
    LeafRules(
            SubjectRules out,
            SubjectRules in,
            @Nullable ResponsePermits responses,
            List<String> apart,
            boolean isSystem,
            boolean isHub) {
        this.out = SubjectGate.of(out, apart);
        // A leaf node with an empty default_js_domain sends JetStream API requests to its hub on purpose.
        List<String> dropped = isHub || isSystem ? apart : List.of();
        // A user with response permissions may publish nothing else unless it is explicitly allowed.
        this.in = responses != null && in.allow() == null ? SubjectGate.closed() : SubjectGate.of(in, dropped);
        this.deniedGroups = out.deny().stream()
                .map(entry -> entry.strip().split("\\s+", -1))
                .filter(parts -> parts.length == 2 && Subjects.isValid(parts[0]) && Subjects.isValid(parts[1]))
                .map(parts -> new QueueDeny(bytes(parts[0]), bytes(parts[1])))
                .toArray(QueueDeny[]::new);
        this.responses = responses;
        this.isSystem = isSystem;
        this.isOpen = responses == null && out.equals(SubjectRules.allowAll()) && in.equals(SubjectRules.allowAll());
    }

    /** Returns the rules with {@code denied} added to the deny list. */
    static SubjectRules with(SubjectRules rules, List<String> denied) {
        List<String> all = new ArrayList<>(rules.deny());
        all.addAll(denied);
        return new SubjectRules(rules.allow(), all);
    }

    /** Whether a message may be sent to the remote side. */
    boolean maySend(byte[] buffer, int offset, int length) {
        return (isOpen && buffer[offset] != '$') || out.passes(buffer, offset, length);
    }

    /** Whether remote members of a queue group may receive any message of their subscription. */
    boolean mayServe(byte[] subject, byte[] queue) {
        return Stream.of(deniedGroups)
                .noneMatch(deny -> Subjects.covers(deny.subject(), subject) && Subjects.matches(deny.queue(), queue));
    }

    /** Whether remote members of a queue group may receive a message with this subject. */
    boolean maySendToQueue(byte[] buffer, int offset, int length, byte[] queue) {
        for (QueueDeny deny : deniedGroups) {
            byte[] filter = deny.subject();
            if (Subjects.matches(filter, 0, filter.length, buffer, offset, length)
                    && Subjects.matches(deny.queue(), queue)) {
                return false;
            }
        }
        return true;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Records that {@code message} is sent to the remote side, which may then respond to it. */
    void sending(Message message) {
        if (responses != null && message.hasReply()) {
            responses.allow(message.buffer(), message.replyOffset(), message.replyLength());
        }
    }

    /** Whether a message may be received from the remote side, not counting response permissions. */
    boolean mayReceive(byte[] buffer, int offset, int length) {
        return (isOpen && buffer[offset] != '$') || in.passes(buffer, offset, length);
    }

    /** Whether an inbound message is a permitted response; if so, uses up one response of the permit. */
    boolean takesAsResponse(byte[] buffer, int offset, int length) {
        return responses != null && responses.use(buffer, offset, length);
    }

    /** Whether {@code message} may be responded to. Replicas trust anything that a server of their cluster publishes, even a response. */
    boolean mayAnswer(Message message) {
        return !isSystem
                || !message.hasReply()
                || WITHOUT_REPLICAS.passes(message.buffer(), message.replyOffset(), message.replyLength());
    }

    /** Whether the hub may have messages for a local subscription to {@code subject}. */
    boolean mayAsk(String subject) {
        return in.passesPartOf(bytes(subject));
    }

    /**
     * The subjects that may pass in one direction. The rules may come from the other server, and may name queue groups: an entry that is not a
     * plain subject matches no message. Immutable.
     */
    private static final class SubjectGate {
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
}
