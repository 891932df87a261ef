package dev.natsbroker.spring.permission;

import dev.natsbroker.spring.config.ListenerOperation;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.failed.FailedMessageOperations;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.listener.kv.KeyValueListenerContainer;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.permission.Permission.Need;
import dev.natsbroker.spring.support.SubjectOverlap;
import dev.natsbroker.spring.topology.ConsumerDeclaration;
import dev.natsbroker.spring.topology.Topology;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the listeners of one connection need. Not thread-safe. */
final class ListenerPermissions {
    private final PermissionList list;
    private final String api;
    private final Topology topology;
    private final List<String> deadLetters = new ArrayList<>();
    private final List<ConsumerSettings> consumers = new ArrayList<>();

    ListenerPermissions(PermissionList list, String api, Topology topology) {
        this.list = list;
        this.api = api;
        this.topology = topology;
    }

    void add(NatsListenerContainer listener) {
        if (listener instanceof StreamListenerContainer jetStream) {
            addJetStream(jetStream);
        } else if (listener instanceof KeyValueListenerContainer) {
            listener.getSources()
                    .forEach(bucket -> new StreamPermissions(list, api, StreamPermissions.ofBucket(bucket)).watch());
        } else {
            listener.getSources()
                    .forEach(subject -> list.subscribe(
                            Need.NEEDED, "listen", SubjectPattern.parse(subject).subject()));
            list.allowResponses();
        }
    }

    void add(ListenerOperation method) {
        method.sendTo().forEach(target -> list.publish(Need.ESSENTIAL, "publish results", target.subject()));
        if (method.source() instanceof ListenerOperation.FromService service) {
            String named = "$SRV.*." + service.service();
            list.subscribe(Need.NEEDED, "be discovered, with the default prefix", "$SRV.*", named, named + ".*");
        }
    }

    private void addJetStream(StreamListenerContainer listener) {
        ConsumerSettings consumer = listener.getConsumerSettings();
        ListenerSettings settings = listener.getListenerSettings();
        String prefix = settings.jetStreamOptions().getPrefix();
        consumers.add(consumer);
        new StreamPermissions(list, prefix, consumer.stream()).find(Need.ESSENTIAL);
        Set<String> streams = new LinkedHashSet<>(DeclaredPermissions.partitionsOf(topology, consumer.stream()));
        streams.addAll(listener.getStreams());
        for (String name : streams) {
            StreamPermissions stream = new StreamPermissions(list, prefix, name);
            if (consumer.mode() == DeliveryMode.ORDERED) {
                stream.readInOrder();
            } else {
                addDurable(stream, consumer, settings);
            }
            stream.getMessages(Need.OPTIONAL, "replay, and measure the age of the lag");
            addDeadLetters(stream, consumer, settings);
            if (consumer.mode() != DeliveryMode.ORDERED && settings.ackMode() != AckMode.NONE) {
                addFailedMessages(stream, listener);
            }
        }
    }

    private void addFailedMessages(StreamPermissions stream, StreamListenerContainer listener) {
        String consumer = Objects.requireNonNull(listener.getConsumerSettings().consumer());
        String subjects = FailedMessageOperations.subjectsOf(stream.stream(), consumer);
        String purpose = "reach the failed messages of other instances";
        if (listener.failedMessages().isExposed()) {
            list.subscribe(Need.NEEDED, purpose, subjects);
            list.publish(
                    Need.NEEDED,
                    "list failed messages",
                    stream.api() + "CONSUMER.PENDING." + stream.stream() + "." + consumer);
            stream.getMessages(Need.NEEDED, "make dead letters of failed messages");
        } else if (listener.getListenerSettings().deadLetterSubject() == null) {
            list.subscribe(Need.OPTIONAL, purpose, subjects);
        }
    }

    private static void addDurable(StreamPermissions stream, ConsumerSettings consumer, ListenerSettings settings) {
        String name = Objects.requireNonNull(consumer.consumer());
        stream.find(Need.ESSENTIAL);
        stream.findConsumer(Need.ESSENTIAL, name);
        if (consumer.provision().mayCreate()) {
            stream.createConsumer(Need.NEEDED, name);
        }
        if (consumer.mode() == DeliveryMode.PUSH) {
            stream.answerFlowControl();
        } else {
            stream.pull(name);
        }
        if (settings.ackMode() != AckMode.NONE) {
            stream.acknowledge(name, consumer.ackWait());
        }
        if (consumer.provision().mayUpdate()) {
            stream.getMessages(Need.NEEDED, "find skipped messages");
            stream.reset(Need.NEEDED, "go back for skipped messages", name);
        }
        stream.reset(Need.OPTIONAL, "replay", name);
    }

    private void addDeadLetters(StreamPermissions stream, ConsumerSettings consumer, ListenerSettings settings) {
        String template = settings.deadLetterSubject();
        if (template == null) {
            return;
        }
        String subject = deadLetterFilter(
                template, stream.stream(), consumer.mode() == DeliveryMode.ORDERED ? null : consumer.consumer());
        deadLetters.add(subject);
        list.publish(Need.ESSENTIAL, "publish dead letters", subject);
        if (consumer.mode() != DeliveryMode.ORDERED && settings.ackMode() != AckMode.NONE) {
            addMaxDeliver(stream, consumer);
        }
    }

    private void addMaxDeliver(StreamPermissions stream, ConsumerSettings consumer) {
        boolean isLimited = (consumer.maxDeliver() != null && consumer.maxDeliver() > 0)
                || topology.consumers().stream()
                        .anyMatch(each -> each.stream().equals(consumer.stream())
                                && each.name().equals(consumer.consumer())
                                && each.configuration().getMaxDeliver() > 0);
        String purpose = "dead-letter at max-deliver";
        list.subscribe(
                isLimited ? Need.ESSENTIAL : Need.OPTIONAL,
                purpose,
                "$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES." + stream.stream() + "." + consumer.consumer());
        StreamConfiguration declared = topology.findStream(consumer.stream());
        if (isLimited) {
            stream.getMessages(Need.NEEDED, purpose);
        }
        if (isLimited && (declared == null || declared.getRetentionPolicy() == RetentionPolicy.WorkQueue)) {
            list.publish(
                    Need.ESSENTIAL,
                    purpose + ", if it is a work queue",
                    stream.api() + "STREAM.MSG.DELETE." + stream.stream());
        }
    }

    /** @param consumer null for any */
    static String deadLetterFilter(String template, String stream, @Nullable String consumer) {
        String filter = template.replace("{stream}", stream).replaceFirst("[^.]*\\{subject}.*", ">");
        return consumer == null
                ? filter.replaceAll("[^.]*\\{consumer}[^.]*", "*")
                : filter.replace("{consumer}", consumer);
    }

    boolean sendDeadLettersTo(StreamConfiguration stream) {
        return stream.getSubjects().stream().anyMatch(subject -> SubjectOverlap.any(subject, deadLetters));
    }

    boolean read(String stream) {
        return consumers.stream().anyMatch(each -> each.stream().equals(stream));
    }

    boolean use(ConsumerDeclaration declared) {
        return consumers.stream()
                .anyMatch(each -> each.stream().equals(declared.stream())
                        && declared.name().equals(each.consumer()));
    }
}
