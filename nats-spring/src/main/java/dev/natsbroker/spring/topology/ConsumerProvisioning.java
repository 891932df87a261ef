package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.client.ConfigurationWriter;
import dev.natsbroker.spring.core.JetStreamFailures;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.support.JsonParseException;
import java.io.IOException;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Provisions consumers.
 *
 * @param <D> the type that describes the desired consumer
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public abstract class ConsumerProvisioning<D> extends Provisioning<D, ConsumerInfo> {
    /** Creates a provisioner that uses the given connection. */
    protected ConsumerProvisioning(
            Connection connection, JetStreamOptions options, Provision provision, Wisher wisher) {
        super(connection, options, provision, wisher);
    }

    /** Returns the name of the consumer's stream. */
    protected abstract String stream(D wanted);

    /** Returns the consumer's durable name. */
    protected abstract String name(D wanted);

    /** Returns the existing consumer; null if it is missing. */
    public final @Nullable ConsumerInfo find(D wanted) {
        return this.<@Nullable ConsumerInfo>ask(describe(wanted), jetStream -> find(jetStream, wanted));
    }

    @Override
    protected final String describe(D wanted) {
        return "consumer '" + name(wanted) + "' of stream '" + stream(wanted) + "'";
    }

    @Override
    protected final @Nullable ConsumerInfo find(JetStreamManagement jetStream, D wanted)
            throws IOException, JetStreamApiException {
        try {
            return jetStream.getConsumerInfo(stream(wanted), name(wanted));
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() == JetStreamFailures.CONSUMER_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    /** Every update of a consumer passes here, within {@link ConfigurationWriter#changeConsumer}. */
    protected static ConsumerInfo write(
            ConfigurationWriter writer, ConsumerInfo present, ConsumerConfiguration wanted, long backTo)
            throws IOException, JetStreamApiException {
        boolean isDone = DeclaredFields.areEqual(wanted, present.getConsumerConfiguration());
        ConsumerInfo written = isDone ? present : writer.update(present, wanted, backTo);
        if (DroppedSubjects.endedAt(wanted, 0) == null) {
            return written;
        }
        // Only now is it known how far the consumer has come with the subjects that it has dropped.
        long last = Math.max(
                present.getDelivered().getStreamSequence(),
                written.getDelivered().getStreamSequence());
        writer.changeConsumer(present.getStreamName(), present.getName(), now -> {
            ConsumerConfiguration ended = DroppedSubjects.endedAt(now.getConsumerConfiguration(), last);
            return ended == null ? now : writer.update(now, ended, 0);
        });
        return written;
    }

    /** Provisions declared consumers. */
    static final class Declared extends ConsumerProvisioning<ConsumerDeclaration> {
        private final Topology topology;

        Declared(Connection connection, JetStreamOptions options, Provision provision, Topology topology) {
            super(connection, options, provision, Wisher.DECLARATION);
            this.topology = topology;
        }

        @Override
        protected String stream(ConsumerDeclaration declared) {
            return declared.stream();
        }

        @Override
        protected String name(ConsumerDeclaration declared) {
            return declared.name();
        }

        @Override
        protected List<Difference> differences(ConsumerDeclaration declared, ConsumerInfo existing) {
            return DeclaredFields.differences(
                    declared.configuration(), RelaxedLimit.restoreAll(existing.getConsumerConfiguration()));
        }

        @Override
        protected ConsumerInfo create(JetStreamManagement jetStream, ConsumerDeclaration declared)
                throws IOException, JetStreamApiException {
            return jetStream.createConsumer(declared.stream(), declared.configuration());
        }

        @Override
        protected ConsumerInfo update(
                JetStreamManagement jetStream, ConsumerDeclaration declared, ConsumerInfo existing)
                throws IOException, JetStreamApiException {
            List<String> handedOver = ofOtherWorkers(declared);
            return writer().changeConsumer(declared.stream(), declared.name(), now -> {
                ConsumerConfiguration wanted = new ConsumerUpdate(
                                now, present -> updated(declared.configuration(), present), overwrites(), handedOver)
                        .wanted();
                long backTo = overwrites() ? 0 : SkippedMessages.requireNone(jetStream, now, SubjectFilters.of(wanted));
                return write(writer(), now, wanted, handedOver.isEmpty() ? backTo : 1);
            });
        }

        /** The subjects of the other declared consumers of its stream, if that is a work queue. */
        private List<String> ofOtherWorkers(ConsumerDeclaration own) {
            StreamConfiguration stream = topology.findStream(own.stream());
            return topology.consumers().stream()
                    .filter(each -> stream != null && stream.getRetentionPolicy() == RetentionPolicy.WorkQueue)
                    .filter(each ->
                            each.stream().equals(own.stream()) && !each.name().equals(own.name()))
                    .flatMap(each -> SubjectFilters.of(each.configuration()).subjects().stream())
                    .toList();
        }

        private static ConsumerConfiguration updated(ConsumerConfiguration declared, ConsumerConfiguration existing) {
            try {
                return ConsumerConfiguration.builder()
                        .json(DeclaredFields.over(existing, declared))
                        .build();
            } catch (JsonParseException e) {
                throw DeclaredFields.unreadable(e);
            }
        }
    }
}
