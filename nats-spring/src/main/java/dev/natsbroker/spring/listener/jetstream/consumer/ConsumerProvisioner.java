package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.ConfigurationWriter;
import dev.natsbroker.spring.client.ConfigurationWriter.Step;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.support.SubjectOverlap;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.spring.topology.ConsumerProvisioning;
import dev.natsbroker.spring.topology.Difference;
import dev.natsbroker.spring.topology.DroppedSubjects;
import dev.natsbroker.spring.topology.RelaxedLimit;
import dev.natsbroker.spring.topology.SkippedMessages;
import dev.natsbroker.spring.topology.SubjectFilters;
import dev.natsbroker.spring.topology.TopologyException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Ensures that a listener's consumer exists and matches its settings. Thread-safe; calls block. */
public final class ConsumerProvisioner extends ConsumerProvisioning<ListenerConsumer> {
    public static final Duration PUSH_HEARTBEAT = Duration.ofSeconds(5);

    private static final Logger log = OneLineLogger.of(ConsumerProvisioner.class);
    private static final Duration OPTIONAL_REQUEST_TIMEOUT = Duration.ofSeconds(1);

    private final Connection connection;
    private final JetStreamOptions options;
    private final ListenerConsumer settings;
    private final WantedConsumer wanted;

    /** The same with a max ack pending for the whole prefetch, which a stream or an account may not allow. */
    private final WantedConsumer withPrefetch;

    private final FilterHistory filters;
    private volatile List<String> ofOtherListeners = List.of();

    /** The consumer as it was last set up; null before the first time. */
    private volatile @Nullable ConsumerConfiguration accepted;

    public ConsumerProvisioner(
            Connection connection,
            ListenerConsumer settings,
            JetStreamOptions options,
            @Nullable String deadLetterSubject,
            @Nullable Long maxAckPending,
            int prefetch,
            ClaimedMethods methods) {
        super(connection, options, settings.provision(), Wisher.LISTENER);
        this.connection = connection;
        this.options = options;
        this.settings = settings;
        this.filters = new FilterHistory(settings);
        String deadLetters = deadLetterSubject == null
                ? null
                : deadLetterSubject
                        .replace("{stream}", settings.stream())
                        .replace("{consumer}", String.valueOf(settings.consumer()));
        this.wanted = settings.ackPolicy() == AckPolicy.None
                ? new WantedConsumer(settings, methods, null, null)
                : new WantedConsumer(settings, methods, deadLetters, maxAckPending);
        this.withPrefetch = wanted.holding(prefetch);
    }

    /** Sets the subjects that the application's listeners have on other consumers of the stream. */
    public ConsumerProvisioner beside(List<String> subjects) {
        ofOtherListeners = subjects;
        return this;
    }

    /**
     * Provisions the consumer according to the listener's settings.
     *
     * @throws TopologyException if it is missing or does not match, and may not be created or updated
     */
    public ConsumerInfo consumer() {
        ConsumerInfo found = provision(settings);
        requireFit(found);
        ConsumerInfo info = settings.provision().mayCreate() ? request(jetStream -> complete(found)) : found;
        warnOfWhatIsLacking(info);
        if (!goesOnWithoutSubjects(info)) {
            filters.catchUp(info, skipped -> deliver(skipped, info));
        }
        accepted = info.getConsumerConfiguration();
        return info;
    }

    /** Provisions the consumer only if it exists, and lacks a subject or a method of the listener, or has the subject of another. */
    public void addSubjects() {
        ConsumerInfo info = find();
        if (info != null
                && !(filters.missingIn(info).isEmpty()
                        && methods().areIn(info.getConsumerConfiguration())
                        && toHandOver(info).isEmpty())) {
            consumer();
        }
    }

    private void requireFit(ConsumerInfo info) {
        if (settings.orderByKey()) {
            MessageKeyOrder.requireOrder(settings, info.getConsumerConfiguration());
        }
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
    }

    /** Adds what a consumer lacks although it matches the settings. The listener's user has never needed the permission for that. */
    private ConsumerInfo complete(ConsumerInfo found) throws IOException {
        ConsumerConfiguration present = found.getConsumerConfiguration();
        boolean lacksExtension =
                wanted.choices(found, present, this::isSuitable).size() > 1;
        if (!lacksExtension && methods().areIn(present)) {
            return found;
        }
        // A request that the user may not send ends only with its timeout.
        var impatient = JetStreamOptions.builder(options).requestTimeout(OPTIONAL_REQUEST_TIMEOUT);
        var writer = lacksExtension ? writer() : new ConfigurationWriter(connection, impatient.build());
        try {
            return change(now -> sendBest(
                    wanted,
                    now,
                    methods().addTo(now.getConsumerConfiguration(), false),
                    each -> write(writer, now, each, 0)));
        } catch (IOException | JetStreamApiException e) {
            if (e instanceof IOException unanswered && settings.provision().mayUpdate() && wanted.lacksKeys(present)) {
                throw unanswered;
            }
            log.info("The {} could not be updated: {}", settings.describe(), e.getMessage());
            return found;
        }
    }

    private ConsumerInfo change(Step<ConsumerInfo, ConsumerInfo> step) throws IOException, JetStreamApiException {
        return writer().changeConsumer(settings.stream(), settings.name(), step);
    }

    /** Changes the consumer as it is now. */
    ConsumerConfiguration edit(Function<ConsumerInfo, ConsumerConfiguration> edit) {
        return request(jetStream -> change(now -> write(writer(), now, edit.apply(now), 0)))
                .getConsumerConfiguration();
    }

    private ConsumerInfo sendBest(
            WantedConsumer wish,
            @Nullable ConsumerInfo existing,
            ConsumerConfiguration needed,
            Step<ConsumerConfiguration, ConsumerInfo> send)
            throws IOException, JetStreamApiException {
        var choices = wish.choices(existing, needed, this::isSuitable).iterator();
        while (true) {
            try {
                return send.apply(choices.next());
            } catch (JetStreamApiException e) {
                if (!choices.hasNext() || e.getApiErrorCode() == ErrorCodes.OUTDATED_REVISION) {
                    throw e;
                }
                log.info("The server did not accept {} with its extensions: {}", settings.describe(), e.getMessage());
            }
        }
    }

    /** The server would hold dead letters that only core subscribers want, or that must be split for their stream. */
    private boolean isSuitable(String subject) {
        if (subject.contains("{subject}") || subject.equals("none")) { // the server cannot express these
            return false;
        }
        // A denied request would hold up the start for its whole timeout.
        var lookup = new StreamLookup(connection, options).streamOf(subject);
        if (lookup.join().knowledge() == StreamLookup.Knowledge.UNDISCLOSED) {
            log.info("The server does not tell the stream for the dead letters of {}", settings.describe());
            return false;
        }
        try {
            List<String> streams = request(jetStream -> jetStream.getStreamNames(subject));
            return streams.size() == 1 && configurationOf(streams.get(0)).getMaximumMessageSize() <= 0;
        } catch (NatsException e) {
            log.info("The stream for the dead letters of {} is not known: {}", settings.describe(), e.getMessage());
            return false;
        }
    }

    private StreamConfiguration configurationOf(String stream) {
        return request(jetStream -> jetStream.getStreamInfo(stream)).getConfiguration();
    }

    boolean isWorkQueue() {
        return configurationOf(settings.stream()).getRetentionPolicy() == RetentionPolicy.WorkQueue;
    }

    private void warnOfWhatIsLacking(ConsumerInfo info) {
        ConsumerConfiguration consumer = info.getConsumerConfiguration();
        if (settings.orderByKey() && BrokerMetadata.PARALLEL_KEYS.inForce(consumer.getMetadata()) == null) {
            log.warn(
                    "The {} keeps the order of each key by delivering one message at a time. Keys are delivered in parallel only by a"
                            + " server that applies the metadata {}, which provision UPDATE sets, or OVERWRITE after maxAckPending = 1",
                    settings.describe(),
                    BrokerMetadata.PARALLEL_KEYS.key());
        }
        if (wanted.hasOtherDeadLetters(info)) {
            log.warn(
                    "The server stores the dead letters of {} on '{}', not on the listener's '{}'; change {} or the listener",
                    settings.describe(),
                    DeadLetterSubject.of(info),
                    wanted.deadLetters(),
                    BrokerMetadata.DEAD_LETTER.key());
        }
        if (settings.provision().mayCreate() && !methods().areIn(consumer)) {
            log.warn(
                    "The {} cannot record the methods of its listener, so a release that lacks one does not leave it their messages",
                    settings.describe());
        }
    }

    private void deliver(SkippedMessages skipped, ConsumerInfo info) {
        try {
            skipped.deliver(writer(), info);
        } catch (TopologyException e) {
            if (accepted != null) {
                throw e;
            }
            log.warn("{}", e.getMessage()); // they are older than the listener's subjects, and stay in their stream
        }
    }

    private List<String> toHandOver(ConsumerInfo info) {
        List<String> undeclared =
                SubjectFilters.of(info.getConsumerConfiguration()).outside(settings.subjects());
        boolean areWanted = undeclared.stream().anyMatch(each -> SubjectOverlap.any(each, ofOtherListeners));
        return areWanted && isWorkQueue() ? ofOtherListeners : List.of();
    }

    /** Whether the subjects that it lacks were left to another consumer of a work queue, which keeps their jobs. */
    private boolean hasHandedOver(ConsumerInfo info) {
        DroppedSubjects dropped = DroppedSubjects.in(info.getConsumerConfiguration());
        List<String> missing = filters.missingIn(info);
        return dropped != null
                && !missing.isEmpty()
                && dropped.subjects().covers(new SubjectFilters(missing))
                && isWorkQueue();
    }

    private boolean goesOnWithoutSubjects(ConsumerInfo info) {
        return accepted != null && hasHandedOver(info);
    }

    /** Only at the start, or two releases that both overwrite would take turns for ever. */
    @Override
    protected boolean overwrites() {
        return super.overwrites() && accepted == null;
    }

    /** Whether the listener can go on with the consumer as it is now, without skipping, misreading or reordering messages. */
    public boolean isUsable(ConsumerInfo info) {
        ConsumerConfiguration now = info.getConsumerConfiguration();
        return (goesOnWithoutSubjects(info) || filters.lossIn(info) == null)
                && fits(info)
                && !hasLost(now, methods()::areIn)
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

    /** The max ack pending that it gives a new consumer if nobody has chosen one. */
    long ownMaxAckPending() {
        return Objects.requireNonNullElse(withPrefetch.maxAckPending(), WantedConsumer.SERVERS_MAX_ACK_PENDING);
    }

    ClaimedMethods methods() {
        return wanted.methods();
    }

    /** Sends requests about the consumer. */
    <T> T request(Question<T> question) {
        return ask(describe(settings), question);
    }

    private boolean fits(ConsumerInfo info) {
        try {
            requireFit(info);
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
    protected String stream(ListenerConsumer listener) {
        return listener.stream();
    }

    @Override
    protected String name(ListenerConsumer listener) {
        return listener.name();
    }

    @Override
    protected List<Difference> differences(ListenerConsumer listener, ConsumerInfo existing) {
        return ConsumerFields.differences(listener, RelaxedLimit.restoreAll(existing.getConsumerConfiguration()));
    }

    @Override
    protected ConsumerInfo create(JetStreamManagement jetStream, ListenerConsumer listener)
            throws IOException, JetStreamApiException {
        filters.forget();
        Step<ConsumerConfiguration, ConsumerInfo> create = each -> jetStream.createConsumer(listener.stream(), each);
        WantedConsumer best = withPrefetch.equals(wanted) || inheritsMaxAckPending(jetStream) ? wanted : withPrefetch;
        try {
            return sendBest(best, null, best.created(connection.createInbox()), create);
        } catch (JetStreamApiException e) {
            if (best.equals(wanted) || e.getApiErrorCode() != ErrorCodes.MAX_ACK_PENDING_EXCEEDED) {
                throw e;
            }
            log.info("The {} gets a max_ack_pending below its prefetch: {}", settings.describe(), e.getMessage());
            return sendBest(wanted, null, wanted.created(connection.createInbox()), create);
        }
    }

    /** A stream's limit for its consumers is also their default, so a value of our own could only be lower. */
    private boolean inheritsMaxAckPending(JetStreamManagement jetStream) throws IOException, JetStreamApiException {
        var limits =
                jetStream.getStreamInfo(settings.stream()).getConfiguration().getConsumerLimits();
        return limits != null && limits.getMaxAckPending() > 0;
    }

    @Override
    protected ConsumerInfo update(JetStreamManagement jetStream, ListenerConsumer listener, ConsumerInfo existing)
            throws IOException, JetStreamApiException {
        return change(now -> goesOnWithoutSubjects(now) ? now : update(jetStream, now));
    }

    private ConsumerInfo update(JetStreamManagement jetStream, ConsumerInfo now)
            throws IOException, JetStreamApiException {
        String conflict = conflictWith(now);
        if (conflict != null) {
            String message = "The " + settings.describe() + " cannot be updated: " + conflict;
            throw new TopologyException(message, settings.describe(), differences(settings, now), 0, null);
        }
        ConsumerConfiguration needed = wanted.updated(now, overwrites(), toHandOver(now));
        Step<Long, ConsumerInfo> update =
                backTo -> sendBest(wanted, now, needed, each -> write(writer(), now, each, backTo));
        return filters.missingIn(now).isEmpty()
                ? update.apply(0L)
                : filters.addSubjects(now, startOfAddedSubjects(jetStream, now), update);
    }

    /** The sequence from which the consumer is to deliver them; 0 for its position. */
    private long startOfAddedSubjects(JetStreamManagement jetStream, ConsumerInfo now) throws JetStreamApiException {
        SkippedMessages loss = filters.lossIn(now);
        if (loss != null) {
            return loss.after() + 1;
        }
        if (isWorkQueue()) {
            return 1; // it has no handled messages that could be repeated
        }
        return overwrites() ? 0 : SkippedMessages.requireNone(jetStream, now, settings.subjects());
    }

    /** Why no configuration serves both this listener and those that use the consumer; null if one does. */
    private @Nullable String conflictWith(ConsumerInfo existing) {
        ConsumerConfiguration present = existing.getConsumerConfiguration();
        if (settings.isPush() && present.getDeliverSubject() == null) {
            return "mode is pull, expected push; give the listener another consumer";
        }
        // A server does not notice the overlap if an update removes the filter.
        if (settings.filterSubjects().isEmpty()
                && hasHandedOver(existing)
                && request(jetStream -> jetStream
                                .getStreamInfo(settings.stream())
                                .getStreamState()
                                .getConsumerCount())
                        > 1) {
            return "other consumers of the work queue have some of its subjects; delete those, which keeps their jobs";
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
        return !subjects.isSameAs(settings.subjects()) && present.getAckPolicy() == AckPolicy.None
                ? "it is in use with the subjects " + subjects
                        + ", and without acknowledgements no instance can return a message that is for another" + remedy
                : null;
    }
}
