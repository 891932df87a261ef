package dev.natsbroker.spring.topology;

import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;

/**
 * What an update makes of a consumer. An instance cannot tell whether it is of the newest release, of one that is being replaced, or of a
 * rollback. So it takes nothing away that another release may have asked for, unless it is told to overwrite. Immutable.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ConsumerUpdate {
    private static final BrokerMetadata KEYS = BrokerMetadata.PARALLEL_KEYS;

    private final ConsumerInfo existing;
    private final ConsumerConfiguration present;
    private final ConsumerConfiguration declared;
    private final boolean overwrites;

    /** @param declaration sets the declared fields in a configuration */
    public ConsumerUpdate(ConsumerInfo existing, UnaryOperator<ConsumerConfiguration> declaration, boolean overwrites) {
        this.existing = existing;
        this.present = RelaxedLimit.restoreAll(existing.getConsumerConfiguration());
        this.declared = declaration.apply(present);
        this.overwrites = overwrites;
    }

    /** Sends nothing if nothing changes, because a server applies an update even over one that another instance has just made. */
    public ConsumerInfo send(JetStreamManagement jetStream) throws IOException, JetStreamApiException {
        ConsumerConfiguration updated = stillRelaxed(withClaims(overwrites ? declared : merged()));
        if (overwrites && !SubjectFilters.of(updated).covers(ClaimedSubjects.withFilterOf(present))) {
            return dropSubjects(jetStream, updated);
        }
        return DeclaredFields.areEqual(updated, existing.getConsumerConfiguration())
                ? existing
                : jetStream.updateConsumer(existing.getStreamName(), updated);
    }

    /** Takes two updates, because only the answer to the first tells how far the consumer has come with these subjects. */
    private ConsumerInfo dropSubjects(JetStreamManagement jetStream, ConsumerConfiguration updated)
            throws IOException, JetStreamApiException {
        SubjectFilters former = ClaimedSubjects.withFilterOf(present);
        DroppedSubjects earlier = DroppedSubjects.in(present);
        if (earlier != null && existing.getNumAckPending() > 0) {
            former = former.and(earlier.subjects());
        }
        SubjectFilters dropped = new SubjectFilters(former.outside(SubjectFilters.of(updated)));
        String stream = existing.getStreamName();
        ConsumerInfo narrowed = jetStream.updateConsumer(
                stream, new DroppedSubjects(dropped, DroppedSubjects.UNKNOWN_SEQUENCE).addTo(updated));
        long last = Math.max(
                existing.getDelivered().getStreamSequence(),
                narrowed.getDelivered().getStreamSequence());
        return jetStream.updateConsumer(stream, new DroppedSubjects(dropped, last).addTo(updated));
    }

    private ConsumerConfiguration merged() {
        ConsumerConfiguration.Builder merged = ConsumerConfiguration.builder(declared);
        if (!SubjectFilters.of(declared).covers(SubjectFilters.of(present))) {
            merged.filterSubjects(
                    SubjectFilters.of(present).and(SubjectFilters.of(declared)).asFilters());
        }
        if (losesOrder()) {
            String keys = KEYS.configured(present.getMetadata());
            merged.maxAckPending(1)
                    .metadata(
                            keys == null
                                    ? declared.getMetadata()
                                    : ConsumerMetadata.with(declared, KEYS.key(), keys)
                                            .getMetadata());
        }
        if (losesDeliveries()) {
            merged.maxDeliver(present.getMaxDeliver());
        }
        if (StreamUpdate.isLowered(present.getInactiveThreshold(), declared.getInactiveThreshold())) {
            merged.inactiveThreshold(present.getInactiveThreshold());
        }
        return merged.headersOnly(present.isHeadersOnly() && declared.isHeadersOnly())
                .build();
    }

    private boolean losesOrder() {
        boolean changesFromKeyToToken = KEYS.configured(present.getMetadata()) != null
                && BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT.configured(declared.getMetadata()) != null;
        return present.getMaxAckPending() == 1 && declared.getMaxAckPending() != 1 && !changesFromKeyToToken;
    }

    /** A first limit would end the messages that wait for another release, since they have been delivered many times. */
    private boolean losesDeliveries() {
        boolean mayHaveWaiting =
                existing.getRedelivered() > 0 && !SubjectFilters.of(declared).covers(SubjectFilters.of(present));
        return StreamUpdate.isLowered(present.getMaxDeliver(), declared.getMaxDeliver())
                || (present.getMaxDeliver() <= 0 && mayHaveWaiting);
    }

    private ConsumerConfiguration withClaims(ConsumerConfiguration updated) {
        ClaimedSubjects claimed = ClaimedSubjects.in(present);
        SubjectFilters subjects = SubjectFilters.of(updated);
        if (claimed != null && !overwrites && !subjects.covers(claimed.subjects())) {
            boolean addsSubjects = !SubjectFilters.of(present).covers(subjects);
            return new ClaimedSubjects(claimed.subjects().and(subjects), claimed.sequence())
                    .addTo(addsSubjects ? ClaimedSubjects.markPartlyRestored(updated) : updated);
        }
        boolean isUpToDate = areSame(subjects, SubjectFilters.of(present))
                && areSame(subjects, claimed == null ? SubjectFilters.of(declared) : claimed.subjects());
        return isUpToDate
                ? updated
                : new ClaimedSubjects(subjects, existing.getDelivered().getStreamSequence()).addTo(updated);
    }

    private static boolean areSame(SubjectFilters one, SubjectFilters other) {
        return one.covers(other) && other.covers(one);
    }

    private ConsumerConfiguration stillRelaxed(ConsumerConfiguration updated) {
        ConsumerConfiguration before = existing.getConsumerConfiguration();
        ConsumerConfiguration relaxed =
                RelaxedLimit.MAX_DELIVER.isIn(before) ? RelaxedLimit.MAX_DELIVER.relax(updated) : updated;
        return RelaxedLimit.MAX_ACK_PENDING.isIn(before) && updated.getMaxAckPending() == present.getMaxAckPending()
                ? RelaxedLimit.MAX_ACK_PENDING.relax(relaxed)
                : relaxed;
    }
}
