package dev.natsbroker.spring.cloud.stream.provisioning;

import dev.natsbroker.spring.topology.Provision;
import org.jspecify.annotations.Nullable;

/**
 * The stream that a binding needs.
 *
 * @param destination the destination as the binding names it
 * @param subject the subject that the stream must capture
 * @param subjects the subjects of a new stream
 * @param named the name that the binding specifies; null for any stream that captures the subject
 * @param provision the provisioning mode
 * @param letters whether it is for dead letters, which are retained after they are read
 */
record StreamWish(
        String destination,
        String subject,
        String subjects,
        @Nullable String named,
        Provision provision,
        boolean letters) {
    static StreamWish of(String destination, @Nullable String named, Provision provision) {
        return new StreamWish(destination, destination, destination, named, provision, false);
    }

    static StreamWish ofDeadLetters(String subjects) {
        return new StreamWish(subjects, subjects, subjects, null, Provision.CREATE, true);
    }

    /** The stream for one partition. A new stream captures all partitions, so that more can be added later. */
    static StreamWish ofPartition(String destination, int partition, @Nullable String named, Provision provision) {
        return new StreamWish(
                destination,
                OutputDestination.partition(destination, partition),
                destination + ".*",
                named,
                provision,
                false);
    }

    /** The name of a new stream. */
    String name() {
        return named == null ? Names.stream(destination) : named;
    }

    boolean hasWildcards() {
        return hasWildcards(subject);
    }

    static boolean hasWildcards(String subject) {
        return subject.matches("(.*\\.)?[*>](\\..*)?");
    }

    boolean mayCreate() {
        return provision.mayCreate();
    }
}
