package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.support.SubjectMatcher;
import dev.natsbroker.spring.topology.ClaimedSubjects;
import dev.natsbroker.spring.topology.DroppedSubjects;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.SubjectFilters;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Who has asked for the subject of a message, by one state of its consumer. */
record SubjectOwners(
        SubjectFilters own,
        SubjectFilters claimed,
        @Nullable DroppedSubjects dropped) {
    static final SubjectOwners ALL_OWN =
            new SubjectOwners(SubjectFilters.of(List.of()), SubjectFilters.of(List.of()), null);

    enum Owner {
        THIS_RELEASE,
        OTHER_RELEASE,
        /** An overwrite has dropped the subject. */
        NOBODY,
        /** The state is outdated, an operator has changed the filter, or the subject was rewritten on its way, as by an import. */
        UNKNOWN
    }

    static SubjectOwners of(ListenerConsumer listener, ConsumerConfiguration consumer) {
        boolean isUsedAsItIs = listener.provision() == Provision.NONE && ClaimedSubjects.in(consumer) == null;
        DroppedSubjects dropped = DroppedSubjects.in(consumer);
        return new SubjectOwners(
                asReceived(isUsedAsItIs ? listener.subjects().and(SubjectFilters.of(consumer)) : listener.subjects()),
                asReceived(ClaimedSubjects.withFilterOf(consumer)),
                dropped == null ? null : new DroppedSubjects(asReceived(dropped.subjects()), dropped.sequence()));
    }

    /** A connection without UTF-8 subjects makes a character of each byte, with its sign. */
    private static SubjectFilters asReceived(SubjectFilters filters) {
        List<String> spellings = new ArrayList<>(filters.subjects());
        for (String subject : filters.subjects()) {
            StringBuilder widened = new StringBuilder();
            for (byte each : subject.getBytes(StandardCharsets.UTF_8)) {
                widened.append((char) each);
            }
            spellings.add(widened.toString());
        }
        return new SubjectFilters(spellings.stream().distinct().toList());
    }

    Owner ownerOf(Message message) {
        if (isAmong(own, message)) {
            return Owner.THIS_RELEASE;
        }
        if (isAmong(claimed, message)) {
            return Owner.OTHER_RELEASE;
        }
        boolean isDropped = dropped != null
                && isAmong(dropped.subjects(), message)
                && message.metaData().streamSequence() <= dropped.sequence();
        return isDropped ? Owner.NOBODY : Owner.UNKNOWN;
    }

    private static boolean isAmong(SubjectFilters filters, Message message) {
        return SubjectMatcher.anyMatches(filters.subjects(), message.getSubject());
    }
}
