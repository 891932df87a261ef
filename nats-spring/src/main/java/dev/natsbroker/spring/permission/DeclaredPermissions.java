package dev.natsbroker.spring.permission;

import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.permission.Permission.Need;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.spring.topology.ConsumerDeclaration;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.Topology;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.TreeMap;

/** What it takes to provision the declared streams, buckets and consumers, and to use them from the application's own code. */
record DeclaredPermissions(PermissionList list, String api, Provision provision, ListenerPermissions listeners) {
    /** Empty unless the stream is declared with partitions. */
    static List<String> partitionsOf(Topology topology, String stream) {
        StreamConfiguration declared = topology.findStream(stream);
        Partitioning partitioning = declared == null ? null : Partitioning.declaredBy(declared);
        return partitioning == null ? List.of() : partitioning.streams();
    }

    void add(Topology topology) {
        new TreeMap<>(topology.streams()).forEach(this::addStream);
        for (ConsumerDeclaration consumer : topology.consumers()) {
            List<String> partitions = partitionsOf(topology, consumer.stream());
            (partitions.isEmpty() ? List.of(consumer.stream()) : partitions)
                    .forEach(stream -> addConsumer(on(stream), consumer));
        }
    }

    private StreamPermissions on(String stream) {
        return new StreamPermissions(list, api, stream);
    }

    private void addStream(String name, StreamConfiguration declared) {
        Partitioning partitioning = Partitioning.declaredBy(declared);
        if (partitioning != null) {
            addPartitions(declared, partitioning);
            return;
        }
        provision(declared);
        if (on(name).isBucket()) {
            on(name).useBucket();
            return;
        }
        if (listeners.sendDeadLettersTo(declared)) {
            on(name).redrive();
        }
        if (!listeners.sendDeadLettersTo(declared) || listeners.read(name)) {
            declared.getSubjects().forEach(this::publishTo);
        }
    }

    private void publishTo(String subject) {
        list.publish(Need.ESSENTIAL, "publish, if your code does", subject);
    }

    private void addPartitions(StreamConfiguration declared, Partitioning partitioning) {
        String name = partitioning.stream();
        on(name).find(Need.NEEDED);
        for (int number = 0; number < partitioning.count(); number++) {
            on(partitioning.streamOf(number)).find(number == 0 ? Need.ESSENTIAL : Need.NEEDED);
            provision(partitioning.configure(declared, number));
        }
        if (provision.mayCreate()) {
            list.publish(Need.NEEDED, "create partitions", api + "STREAM.NAMES");
        }
        partitioning.filters().forEach(subject -> publishTo(name + ".*." + subject));
    }

    /** A server lets nobody make it publish where they may not publish themselves. */
    private void provision(StreamConfiguration stream) {
        String name = String.valueOf(stream.getName());
        // A sender learns from its publishes whether the stream is there.
        boolean isForListeners = listeners.read(name) || listeners.sendDeadLettersTo(stream);
        on(name).provision(provision, isForListeners ? Need.ESSENTIAL : Need.NEEDED);
        String deadLetters = BrokerMetadata.DEAD_LETTER.configured(stream.getMetadata());
        if (provision.mayCreate() && deadLetters != null && !deadLetters.equals("none")) {
            list.publish(
                    Need.NEEDED,
                    "have the server store dead letters",
                    ListenerPermissions.deadLetterFilter(deadLetters, name, null));
        }
        if (provision.mayCreate() && stream.getRepublish() != null) {
            list.publish(
                    Need.NEEDED,
                    "have the server republish",
                    stream.getRepublish().getDestination().replaceAll("\\{\\{.*?}}|\\$\\d+", "*"));
        }
    }

    private void addConsumer(StreamPermissions stream, ConsumerDeclaration consumer) {
        stream.findConsumer(Need.NEEDED, consumer.name());
        if (provision.mayCreate()) {
            // A listener also tries updates that it can do without, and reports a missing consumer itself.
            stream.createConsumer(listeners.use(consumer) ? Need.NEEDED : Need.ESSENTIAL, consumer.name());
        }
        if (consumer.configuration().getDeliverSubject() == null) {
            stream.pull(consumer.name());
        }
        if (consumer.configuration().getAckPolicy() != AckPolicy.None) {
            stream.acknowledge(consumer.name(), consumer.configuration().getAckWait());
        }
    }
}
