package dev.natsbroker.spring.topology;

import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.util.List;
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
    private final List<String> handedOver;

    /**
     * @param declaration sets the declared fields in a configuration
     * @param handedOver the subjects that the same release declares for other consumers of a work queue, where only one can have each
     */
    public ConsumerUpdate(
            ConsumerInfo existing,
            UnaryOperator<ConsumerConfiguration> declaration,
            boolean overwrites,
            List<String> handedOver) {
        this.existing = existing;
        this.present = RelaxedLimit.restoreAll(existing.getConsumerConfiguration());
        this.declared = declaration.apply(present);
        this.overwrites = overwrites;
        this.handedOver = handedOver;
    }

    public ConsumerConfiguration wanted() {
        ConsumerConfiguration updated = stillRelaxed(withClaims(overwrites ? declared : merged()));
        SubjectFilters former = ClaimedSubjects.withFilterOf(present);
        SubjectFilters remaining = ClaimedSubjects.withFilterOf(updated);
        if (remaining.covers(former)) {
            return updated;
        }
        DroppedSubjects earlier = DroppedSubjects.in(present);
        if (earlier != null && existing.getNumAckPending() > 0) {
            former = former.and(earlier.subjects());
        }
        SubjectFilters dropped = new SubjectFilters(former.outside(remaining));
        return new DroppedSubjects(dropped, DroppedSubjects.UNKNOWN_SEQUENCE).addTo(updated);
    }

    private ConsumerConfiguration merged() {
        ConsumerConfiguration.Builder merged = ConsumerConfiguration.builder(declared);
        if (!SubjectFilters.of(declared).covers(SubjectFilters.of(present))) {
            SubjectFilters kept = SubjectFilters.of(present).without(handedOver);
            merged.filterSubjects(kept.and(SubjectFilters.of(declared)).asFilters());
        }
        if (losesOrder()) {
            String keys = KEYS.configured(present.getMetadata());
            merged.maxAckPending(1);
            if (keys != null) {
                merged.metadata(KEYS.with(declared.getMetadata(), keys));
            }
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
        SubjectFilters asked = claimed == null ? SubjectFilters.of(declared) : claimed.subjects();
        if (claimed != null && !overwrites && !subjects.covers(asked.without(handedOver))) {
            return new ClaimedSubjects(asked.without(handedOver).and(subjects), claimed.sequence()).addTo(updated);
        }
        return subjects.isSameAs(SubjectFilters.of(present)) && subjects.isSameAs(asked)
                ? updated
                : new ClaimedSubjects(subjects, existing.getDelivered().getStreamSequence()).addTo(updated);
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
