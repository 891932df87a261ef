package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.subject.Subjects;
import java.util.List;

/**
 * The subjects that a client may publish to.
 *
 * @param allow the allowed filters; none allows nothing
 * @param deny the denied filters, which take precedence
 */
public record PublishRights(List<String> allow, List<String> deny) {
    /** Of a client without permissions to obey. */
    public static final PublishRights ALL = new PublishRights(List.of(">"), List.of());

    /** Of an unknown sender. */
    public static final PublishRights NONE = new PublishRights(List.of(), List.of());

    /** Whether every subject that matches {@code filter} is allowed. */
    public boolean cover(String filter) {
        return allow.stream().anyMatch(allowed -> Subjects.covers(allowed, filter)) && !denyPartOf(filter);
    }

    /** Whether any subject that matches {@code filter} is denied. */
    public boolean denyPartOf(String filter) {
        return deny.stream().anyMatch(denied -> Subjects.collides(denied, filter));
    }
}
