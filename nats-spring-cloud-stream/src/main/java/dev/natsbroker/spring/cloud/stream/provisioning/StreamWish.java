package dev.natsbroker.spring.cloud.stream.provisioning;

import dev.natsbroker.spring.topology.Provision;
import org.jspecify.annotations.Nullable;

/**
 * The stream that a binding needs.
 *
 * @param destination the destination as the binding names it
 * @param subject what the stream must have
 * @param subjects what a new stream takes
 * @param named the name that the binding gives; null for any stream that has the subject
 * @param provision what may be done
 * @param letters whether it is for dead letters, which are kept after they are read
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

    /** For one partition; a new stream takes all of them, so that there may be more one day. */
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
        return provision == Provision.CREATE || provision == Provision.UPDATE;
    }
}
