package dev.natsbroker.spring.cloud.stream.provisioning;

import dev.natsbroker.spring.cloud.stream.binding.BindingProblems;
import dev.natsbroker.spring.cloud.stream.properties.NatsBinderProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.StreamConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.provisioning.ConsumerDestination;
import org.springframework.cloud.stream.provisioning.ProducerDestination;
import org.springframework.cloud.stream.provisioning.ProvisioningException;
import org.springframework.cloud.stream.provisioning.ProvisioningProvider;
import org.springframework.util.StringUtils;

/** Ensures that a stream exists for each destination that needs one. Its calls block until the server responds. Thread-safe. */
public final class NatsProvisioner
        implements ProvisioningProvider<
                ExtendedConsumerProperties<NatsConsumerProperties>,
                ExtendedProducerProperties<NatsProducerProperties>> {
    private final DestinationStreams streams;
    private final Provision provision;
    private final Runnable first;
    private final WildcardInputs wildcardInputs;
    private final BindingProblems problems;

    /**
     * Creates a provisioner.
     *
     * @param first called before each lookup on the server, to set up its prerequisites
     */
    public NatsProvisioner(
            JetStreamOperations jetStream,
            NatsBinderProperties properties,
            Runnable first,
            WildcardInputs wildcardInputs,
            BindingProblems problems) {
        this.wildcardInputs = wildcardInputs;
        this.problems = problems;
        this.streams = new DestinationStreams(jetStream, properties.getStream());
        this.provision = properties.getProvision();
        this.first = first;
    }

    @Override
    public ProducerDestination provisionProducerDestination(
            String name, ExtendedProducerProperties<NatsProducerProperties> properties) {
        NatsProducerProperties extension = properties.getExtension();
        boolean hasGroups = properties.getRequiredGroups().length > 0;
        requireSubject(name, false);
        if (extension.isCore()) {
            if (hasGroups) {
                throw new ProvisioningException("Destination '" + name + "' has required groups "
                        + List.of(properties.getRequiredGroups())
                        + ", but core NATS stores no messages for them; remove the groups, or 'core' for a stream");
            }
            return new OutputDestination(name, null);
        }
        Provision allowed = orDefault(extension.getProvision());
        if (allowed == Provision.NONE && !hasGroups) {
            return new OutputDestination(name, null);
        }
        first.run();
        StreamWish wish = properties.isPartitioned()
                ? StreamWish.ofPartition(name, 0, extension.getStream(), allowed)
                : StreamWish.of(name, extension.getStream(), allowed);
        StreamWish input = wildcardInputs.covering(wish.subjects(), properties.getBindingName(), provision);
        return new OutputDestination(name, input == null ? streams.require(wish) : streams.requireWithin(wish, input));
    }

    @Override
    public ConsumerDestination provisionConsumerDestination(
            String name, @Nullable String group, ExtendedConsumerProperties<NatsConsumerProperties> properties) {
        // A binding with several destinations is bound for each of them.
        String binding = Objects.requireNonNullElse(properties.getBindingName(), "input") + " (" + name + ")";
        try {
            InputDestination destination = input(name, group, properties);
            problems.set(binding, null);
            return destination;
        } catch (RuntimeException e) { // Spring Cloud Stream only logs it, and tries again later
            problems.set(binding, "it is not bound: " + e.getMessage());
            throw e;
        }
    }

    private InputDestination input(
            String name, @Nullable String group, ExtendedConsumerProperties<NatsConsumerProperties> properties) {
        String[] destinations =
                properties.isMultiplex() ? StringUtils.commaDelimitedListToStringArray(name) : new String[] {name};
        boolean isNamed =
                StringUtils.hasText(group) || properties.getExtension().getDurableName() != null;
        if (properties.getExtension().isAutoBindDlq() && !isNamed) {
            throw new ProvisioningException("Destination '" + name
                    + "' has auto-bind-dlq, but no group, and so a consumer whose name changes at each start; set a group, or a"
                    + " dead-letter-subject that a stream captures");
        }
        if (properties.getExtension().isCore()) {
            requireCoreOnly(name, properties);
        } else {
            first.run();
        }
        List<InputDestination.Source> sources = new ArrayList<>();
        for (String destination : destinations) {
            sources.add(source(destination.strip(), properties));
        }
        return new InputDestination(name, List.copyOf(sources));
    }

    private static void requireCoreOnly(String name, ExtendedConsumerProperties<NatsConsumerProperties> properties) {
        requireNotCore(name, "auto-bind-dlq", properties.getExtension().isAutoBindDlq());
        requireNotCore(name, "batch-mode", properties.isBatchMode());
        requireNotCore(
                name, "order-by", StringUtils.hasText(properties.getExtension().getOrderBy()));
    }

    private static void requireNotCore(String name, String property, boolean isSet) {
        if (isSet) {
            throw new ProvisioningException("Destination '" + name + "' has " + property
                    + ", which core NATS cannot do; remove it, or 'core' for a stream");
        }
    }

    private InputDestination.Source source(
            String pattern, ExtendedConsumerProperties<NatsConsumerProperties> properties) {
        NatsConsumerProperties extension = properties.getExtension();
        Integer orderByToken = positionOfKey(pattern, extension.getOrderBy());
        String destination =
                StringUtils.hasText(extension.getOrderBy()) ? subject(pattern).subject() : pattern;
        requireSubject(destination, !properties.isPartitioned());
        StreamWish wish = properties.isPartitioned()
                ? StreamWish.ofPartition(
                        destination,
                        instanceIndex(destination, properties),
                        extension.getStream(),
                        orDefault(extension.getProvision()))
                : StreamWish.of(destination, extension.getStream(), orDefault(extension.getProvision()));
        if (extension.isCore()) {
            return new InputDestination.Source(wish.subject(), null, null);
        }
        String stream = streams.require(wish);
        boolean isOwn = wish.mayCreate() && stream.equals(wish.name()) && streams.partitioningOf(stream) == null;
        StreamConfiguration own = isOwn ? streams.definition(wish) : null;
        return new InputDestination.Source(wish.subject(), stream, own, orderByToken);
    }

    private static @Nullable Integer positionOfKey(String destination, @Nullable String orderBy) {
        if (orderBy == null || orderBy.isBlank()) {
            return null;
        }
        SubjectPattern pattern = subject(destination);
        if (!pattern.variableNames().contains(orderBy)) {
            if (orderBy.equals("key")) {
                return null; // the keys of the messages
            }
            throw new ProvisioningException(
                    "Destination '" + destination + "' has order-by, and needs the placeholder {" + orderBy
                            + "} in place of the token that is the key; or set order-by to 'key', for the key that the sender states");
        }
        return pattern.positionOf(orderBy);
    }

    /** Ensures that a stream captures the dead letter subjects. Blocks until the server responds. */
    public void provisionDeadLetters(String subjects) {
        streams.require(StreamWish.ofDeadLetters(subjects));
    }

    /** The partitions of a stream that this has provisioned; empty if it has none. */
    public List<String> partitionsOf(String stream) {
        Partitioning partitioning = streams.partitioningOf(stream);
        return partitioning == null ? List.of() : partitioning.streams();
    }

    private Provision orDefault(@Nullable Provision ofBinding) {
        return ofBinding == null ? provision : ofBinding;
    }

    private static int instanceIndex(String destination, ExtendedConsumerProperties<?> properties) {
        int index = properties.getInstanceIndex();
        if (index < 0) {
            throw new ProvisioningException(
                    "Destination '" + destination + "' is partitioned, but the instance index is " + index
                            + "; set spring.cloud.stream.instance-index to the partition of this instance, from 0");
        }
        return index;
    }

    private static void requireSubject(String destination, boolean wildcards) {
        SubjectPattern subject = subject(destination);
        if (subject.hasVariables()) {
            throw new ProvisioningException(
                    "Destination '" + destination
                            + "' has placeholders, which only annotated listeners and input bindings with order-by have; use the wildcards * and > to receive");
        }
        if (!wildcards && StreamWish.hasWildcards(destination)) {
            throw new ProvisioningException("Destination '" + destination
                    + "' has wildcards; only input bindings that are not partitioned can have them");
        }
    }

    private static SubjectPattern subject(String destination) {
        try {
            return SubjectPattern.parse(destination);
        } catch (IllegalArgumentException e) {
            throw new ProvisioningException(
                    "Destination '" + destination + "' is not a valid subject: " + e.getMessage(), e);
        }
    }
}
