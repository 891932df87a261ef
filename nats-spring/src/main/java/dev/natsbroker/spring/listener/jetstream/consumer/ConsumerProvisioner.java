package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.topology.ClaimedSubjects;
import dev.natsbroker.spring.topology.ConsumerProvisioning;
import dev.natsbroker.spring.topology.ConsumerUpdate;
import dev.natsbroker.spring.topology.Difference;
import dev.natsbroker.spring.topology.RelaxedLimit;
import dev.natsbroker.spring.topology.SubjectFilters;
import dev.natsbroker.spring.topology.TopologyException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Ensures that a listener's consumer exists and matches its settings. Thread-safe; calls block. */
public final class ConsumerProvisioner extends ConsumerProvisioning<ListenerConsumer> {
    public static final Duration PUSH_HEARTBEAT = Duration.ofSeconds(5);

    private static final Duration OPTIONAL_REQUEST_TIMEOUT = Duration.ofSeconds(1);

    private final Connection connection;

    /** For a request that the start can do without: one that the user may not send ends only with its timeout. */
    private final JetStreamOptions impatient;

    private final ListenerConsumer settings;
    private final @Nullable DeadLetterProvisioner deadLetters;
    private final @Nullable MessageKeyOrder byKey;

    /** For a new consumer whose settings have none; null for the default of the server. */
    private final @Nullable Long maxAckPending;

    private final ClaimedMethods methods;
    private final FilterHistory filters;

    /** The consumer as it was last set up; null before the first time. */
    private volatile @Nullable ConsumerConfiguration accepted;

    public ConsumerProvisioner(
            Connection connection,
            ListenerConsumer settings,
            JetStreamOptions options,
            @Nullable String deadLetterSubject,
            @Nullable Long maxAckPending,
            ClaimedMethods methods) {
        super(connection, options, settings.provision(), Wisher.LISTENER);
        this.connection = connection;
        this.impatient = JetStreamOptions.builder(options)
                .requestTimeout(OPTIONAL_REQUEST_TIMEOUT)
                .build();
        this.settings = settings;
        this.methods = methods;
        this.filters = new FilterHistory(settings);
        this.maxAckPending = settings.ackPolicy() == AckPolicy.None ? null : maxAckPending;
        this.byKey = settings.orderByKey() ? new MessageKeyOrder(settings, maxAckPending) : null;
        this.deadLetters = deadLetterSubject == null || settings.ackPolicy() == AckPolicy.None
                ? null
                : new DeadLetterProvisioner(settings, deadLetterSubject, new StreamLookup(connection, options));
    }

    /**
     * Provisions the consumer according to the listener's settings.
     *
     * @throws TopologyException if it is missing or does not match, and may not be created or updated
     */
    public ConsumerInfo consumer() {
        ConsumerInfo found = provision(settings);
        ConsumerInfo info = ask(describe(settings), jetStream -> align(jetStream, found));
        accepted = info.getConsumerConfiguration();
        return info;
    }

    /** Provisions the consumer only if it exists, and lacks a subject of the listener. */
    public void addSubjects() {
        ConsumerInfo info = find();
        if (info != null && !SubjectFilters.of(info.getConsumerConfiguration()).covers(settings.subjects())) {
            consumer();
        }
    }

    private ConsumerInfo align(JetStreamManagement jetStream, ConsumerInfo found) throws IOException {
        ConsumerInfo info = byKey == null ? found : byKey.align(jetStream, found);
        KeyOrder order = KeyOrder.of(settings);
        if (order != null) {
            order.requireInForce(info);
        }
        if (hasLostPayloads(info.getConsumerConfiguration())) {
            throw new JetStreamException(
                    "The " + settings.describe()
                            + " has got headers_only, but the listener has been reading payloads; remove that setting",
                    0,
                    null);
        }
        if (deadLetters != null) {
            info = deadLetters.align(jetStream, info);
        }
        if (settings.provision().mayCreate()) {
            info = methods.align(connection.jetStreamManagement(impatient), info);
        }
        filters.catchUp(jetStream, info);
        return info;
    }

    /** Only at the start, or two releases that both overwrite would take turns for ever. */
    @Override
    protected boolean overwrites() {
        return super.overwrites() && accepted == null;
    }

    /** Whether the listener can go on with the consumer as it is now, without skipping, misreading or reordering messages. */
    public boolean isUsable(ConsumerInfo info) {
        ConsumerConfiguration now = info.getConsumerConfiguration();
        return !filters.hasLoss(info)
                && keepsOrder(info)
                && !hasLostPayloads(now)
                && !hasLost(now, methods::areIn)
                && !(settings.isOneAtATime() && hasLost(now, each -> MessageKeyOrder.maxAckPendingOf(each) == 1))
                && !hasLost(now, each -> each.getAckPolicy() == settings.ackPolicy());
    }

    private boolean hasLostPayloads(ConsumerConfiguration now) {
        return !Boolean.TRUE.equals(settings.headersOnly()) && hasLost(now, each -> !each.isHeadersOnly());
    }

    private boolean hasLost(ConsumerConfiguration now, Predicate<ConsumerConfiguration> quality) {
        ConsumerConfiguration before = accepted;
        return before != null && quality.test(before) && !quality.test(now);
    }

    ListenerConsumer settings() {
        return settings;
    }

    ClaimedMethods methods() {
        return methods;
    }

    /** Sends requests about the consumer. */
    <T> T request(Question<T> question) {
        return ask(describe(settings), question);
    }

    private boolean keepsOrder(ConsumerInfo info) {
        KeyOrder order = KeyOrder.of(settings);
        try {
            if (order != null) {
                order.requireInForce(info);
            }
            if (byKey != null) {
                byKey.requireOrder(info.getConsumerConfiguration());
            }
            return true;
        } catch (NatsException e) {
            return false;
        }
    }

    /** The existing consumer; null if it or its stream is missing. */
    public @Nullable ConsumerInfo find() {
        try {
            return find(settings);
        } catch (TopologyException e) {
            if (e.getErrorCode() == JetStreamFailures.STREAM_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    @Override
    protected String stream(ListenerConsumer wanted) {
        return wanted.stream();
    }

    @Override
    protected String name(ListenerConsumer wanted) {
        return wanted.name();
    }

    @Override
    protected List<Difference> differences(ListenerConsumer wanted, ConsumerInfo existing) {
        return ConsumerFields.differences(wanted, RelaxedLimit.restoreAll(existing.getConsumerConfiguration()));
    }

    @Override
    protected ConsumerInfo create(JetStreamManagement jetStream, ListenerConsumer wanted)
            throws IOException, JetStreamApiException {
        ConsumerConfiguration.Builder builder = ConsumerConfiguration.builder().maxAckPending(maxAckPending);
        ConsumerFields.apply(wanted, builder);
        ResultIdScheme.markByPosition(builder);
        if (wanted.isPush()) {
            builder.deliverSubject(connection.createInbox()).flowControl(PUSH_HEARTBEAT);
        }
        MessageKeyOrder.Creation creation = configuration -> deadLetters == null
                ? jetStream.createConsumer(wanted.stream(), configuration)
                : deadLetters.create(jetStream, configuration);
        ConsumerConfiguration created = methods.addTo(builder.build(), true);
        if (wanted.provision().mayUpdate()) {
            created = new ClaimedSubjects(wanted.subjects(), 0).addTo(created);
        }
        filters.forget();
        return byKey == null ? creation.create(created) : byKey.create(created, creation);
    }

    @Override
    protected ConsumerInfo update(JetStreamManagement jetStream, ListenerConsumer wanted, ConsumerInfo existing)
            throws IOException, JetStreamApiException {
        String conflict = conflictWith(existing);
        if (conflict != null) {
            throw new TopologyException(
                    "The " + settings.describe() + " cannot be updated: " + conflict,
                    settings.describe(),
                    differences(wanted, existing),
                    0,
                    null);
        }
        filters.beforeUpdate(jetStream, existing, overwrites());
        return new ConsumerUpdate(existing, this::declaredOver, overwrites()).send(jetStream);
    }

    private ConsumerConfiguration declaredOver(ConsumerConfiguration present) {
        ConsumerConfiguration.Builder builder = ConsumerConfiguration.builder(
                overwrites() ? ConsumerFields.withoutOtherOrder(settings, present) : present);
        ConsumerFields.apply(settings, builder);
        if (!settings.isPush()) {
            builder.deliverSubject(null).deliverGroup(null);
        }
        return methods.addTo(builder.build(), overwrites());
    }

    /** Why no configuration serves both this listener and those that use the consumer; null if one does. */
    private @Nullable String conflictWith(ConsumerInfo existing) {
        ConsumerConfiguration present = existing.getConsumerConfiguration();
        if (settings.isPush() && present.getDeliverSubject() == null) {
            return "mode is pull, expected push; give the listener another consumer";
        }
        boolean isInUse = existing.getNumWaiting() > 0 || existing.getNumAckPending() > 0 || existing.isPushBound();
        if (overwrites() || !isInUse) {
            return null;
        }
        String remedy =
                "; stop the instances that use it, and start once with the listener's provision set to overwrite";
        if (ConsumerFields.hasOtherOrder(settings, present)) {
            return "it is in use with another order" + remedy;
        }
        SubjectFilters subjects = SubjectFilters.of(present);
        boolean hasOtherSubjects =
                !subjects.covers(settings.subjects()) || !settings.subjects().covers(subjects);
        return hasOtherSubjects && present.getAckPolicy() == AckPolicy.None
                ? "it is in use with the subjects " + subjects
                        + ", and without acknowledgements no instance can return a message that is for another" + remedy
                : null;
    }
}
