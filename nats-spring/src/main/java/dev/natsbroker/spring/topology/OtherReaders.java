package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.StarterConsumers;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the readers that would not follow a change of partitions, because they do not use the starter. The configuration of an ephemeral consumer
 * proves that. A durable one may be another application's declaration, and gets a copy in each new partition, so it is only named.
 *
 * @param declared the consumers that this application declares
 */
record OtherReaders(List<ConsumerDeclaration> declared, Provision provision) {
    private static final Logger log = LoggerFactory.getLogger(OtherReaders.class);
    private static final int NAMED_MAX = 50;

    /** Refuses the change or warns, given the consumers of all parents. */
    void check(Partitioning target, List<ConsumerInfo> consumers) {
        List<ConsumerInfo> others = consumers.stream()
                .filter(each -> !StarterConsumers.isOfListener(each.getConsumerConfiguration()))
                .filter(each -> !isDeclared(target, each) && !isOfCopy(each))
                .toList();
        List<ConsumerInfo> proven =
                others.stream().filter(OtherReaders::cannotFollow).toList();
        if (!proven.isEmpty() && provision != Provision.OVERWRITE) {
            throw PartitionChangeRules.refusal(
                    target,
                    "clients without the starter read the consumers " + namesOf(proven)
                            + ", and would miss messages; stop them until they can read each partition, or start once with nats.jetstream.provision=overwrite");
        }
        if (!others.isEmpty()) {
            log.warn(
                    "Stream '{}' gets {}. Clients that read the consumers {} without the starter will not get the messages of the new partitions;"
                            + " let them read each of '{}' to '{}'",
                    target.stream(),
                    target,
                    namesOf(others),
                    target.streamOf(0),
                    target.streamOf(target.count() - 1));
        }
    }

    private boolean isDeclared(Partitioning target, ConsumerInfo consumer) {
        return declared.stream()
                .anyMatch(each ->
                        each.stream().equals(target.stream()) && each.name().equals(consumer.getName()));
    }

    /** {@link PartitionChangeRules} checks mirrors and sources by their streams. */
    private static boolean isOfCopy(ConsumerInfo consumer) {
        JsonValue config = JsonValueUtils.readObject(consumer.getJv(), "config");
        return JsonValueUtils.readBoolean(config, "direct") || JsonValueUtils.readBoolean(config, "sourcing");
    }

    /** An ephemeral consumer outlives its client, often by minutes. */
    private static boolean cannotFollow(ConsumerInfo consumer) {
        return consumer.getConsumerConfiguration().getDurable() == null
                && (consumer.getNumWaiting() > 0 || consumer.isPushBound());
    }

    private static String namesOf(List<ConsumerInfo> consumers) {
        return consumers.stream()
                .limit(NAMED_MAX)
                .map(each -> "'" + each.getName() + "' of '" + each.getStreamName() + "'")
                .collect(Collectors.joining(", ", "", consumers.size() > NAMED_MAX ? " and more" : ""));
    }
}
