package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.ResponsePermits;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which subjects cross a leaf node connection. The API of JetStream and its buckets do not, because each side has its own: the other one is
 * reached by its domain. Thread-safe.
 */
final class LeafRules {
    private static final List<String> OF_JETSTREAM = List.of("$JS.API.>", "$KV.>", "$OBJ.>");
    private static final List<String> OF_SYSTEM = List.of("$JSC.>", "$NRG.>", "$JS.API.>", "$KV.>", "$OBJ.>");
    private static final SubjectGate WITHOUT_REPLICAS = SubjectGate.without(List.of("$NRG.>"));

    private final SubjectGate out;
    private final SubjectGate in;
    /** Entries {@code "subject queue"} that deny messages to the other side, each in its two parts. */
    private final List<String[]> deniedGroups;

    private final @Nullable ResponsePermits responses;
    private final boolean isSystem;
    /** Whether subjects that do not begin with {@code $} always cross. */
    private final boolean isOpen;

    /**
     * The rules of one side.
     *
     * @param out the subjects of messages to the other side
     * @param in the subjects of messages from there
     * @param responses the requests that the other side may answer beyond that; null if its user has no such permission
     * @param isSystem whether the connection belongs to the system account
     * @param isHub whether the other side is the hub
     */
    LeafRules(SubjectRules out, SubjectRules in, @Nullable ResponsePermits responses, boolean isSystem, boolean isHub) {
        List<String> apart = isSystem ? OF_SYSTEM : OF_JETSTREAM;
        this.out = SubjectGate.of(out, apart);
        // A leaf node that is a nats-server with default_js_domain sends the API of JetStream to its hub on purpose.
        List<String> dropped = isHub || isSystem ? apart : List.of();
        // Who may respond may publish nothing else unless it is listed.
        this.in = responses != null && in.allow() == null ? SubjectGate.closed() : SubjectGate.of(in, dropped);
        this.deniedGroups = out.deny().stream()
                .map(entry -> entry.strip().split("\\s+", -1))
                .filter(parts -> parts.length == 2 && Subjects.isValid(parts[0]) && Subjects.isValid(parts[1]))
                .toList();
        this.responses = responses;
        this.isSystem = isSystem;
        this.isOpen = responses == null && out.equals(SubjectRules.allowAll()) && in.equals(SubjectRules.allowAll());
    }

    /** The same rules, and {@code denied} as well. */
    static SubjectRules with(SubjectRules rules, List<String> denied) {
        List<String> all = new ArrayList<>(rules.deny());
        all.addAll(denied);
        return new SubjectRules(rules.allow(), all);
    }

    /** Whether a message may leave for the other side. */
    boolean maySend(byte[] buffer, int offset, int length) {
        return (isOpen && buffer[offset] != '$') || out.passes(buffer, offset, length);
    }

    /** Whether members of a queue group at the other side may have the messages of their subscription. */
    boolean mayServe(byte[] subject, byte[] queue) {
        return deniedGroups.isEmpty()
                || deniedGroups.stream()
                        .noneMatch(entry ->
                                Subjects.collides(entry[0], text(subject)) && Subjects.matches(entry[1], text(queue)));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** {@code message} leaves for the other side, which may answer it then. */
    void sending(Message message) {
        if (responses != null && message.hasReply()) {
            responses.allow(message.buffer(), message.replyOffset(), message.replyLength());
        }
    }

    /** Whether a message may come from the other side, responses aside. */
    boolean mayReceive(byte[] buffer, int offset, int length) {
        return (isOpen && buffer[offset] != '$') || in.passes(buffer, offset, length);
    }

    /** Whether a message from the other side is a response that it may send; if so, it may send one less. */
    boolean takesAsResponse(byte[] buffer, int offset, int length) {
        return responses != null && responses.use(buffer, offset, length);
    }

    /** Whether {@code message} may be answered. Replicas believe what a server of their cluster publishes, be it a response. */
    boolean mayAnswer(Message message) {
        return !isSystem
                || !message.hasReply()
                || WITHOUT_REPLICAS.passes(message.buffer(), message.replyOffset(), message.replyLength());
    }

    /** Whether the hub may have something for a subscription here. */
    boolean mayAsk(String subject) {
        return in.passesPartOf(subject.getBytes(StandardCharsets.UTF_8));
    }
}
