package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.json.UnknownFields;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.routing.ApiGuard;
import dev.natsbroker.broker.routing.GuardedPublisher;
import dev.natsbroker.broker.subject.Matches;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An account that the API serves: its streams, if it has JetStream, its subscriptions and its publisher. Owned by the control lane; the
 * counters are thread-safe.
 */
final class ApiAccount {
    private static final byte[] NO_SID = {'0'};

    private final ApiContext context;
    private final Account core;
    private final @Nullable JetStreamAccount account;
    private final Publisher requester;
    private final Publisher publisher;
    private final OutboundMessage outbound = new OutboundMessage();
    private final AdvisoryPublisher advisories;
    private final RequestReports reports;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final LongAdder total = new LongAdder();
    private final LongAdder errors = new LongAdder();

    /** Serves {@code core}; {@code account} is null if it has no JetStream. */
    ApiAccount(
            ApiContext context,
            Account core,
            @Nullable JetStreamAccount account,
            Publisher publisher,
            RequestReports reports) {
        this.reports = reports;
        this.context = context;
        this.core = core;
        this.account = account;
        this.requester = publisher;
        this.publisher = new GuardedPublisher(publisher, new ApiGuard(core.name(), context.log()));
        this.advisories = new AdvisoryPublisher(
                publisher,
                outbound,
                context.clock(),
                context.ids(),
                context.options().domain());
    }

    @Nullable
    JetStreamAccount account() {
        return account;
    }

    /** Whether this is the system account. */
    boolean isSystem() {
        return core.isSystem();
    }

    boolean isRemoved() {
        return core.isRemoved();
    }

    /** Whether requests with this subject go to the JetStream of another account. Any thread. */
    boolean imports(byte[] subject) {
        Matches<Subscription> matches = core.interest().match(subject, 0, subject.length);
        return IntStream.range(0, matches.plainCount())
                .anyMatch(i -> matches.plain(i).sink().isServiceImport());
    }

    RequestReports reports() {
        return reports;
    }

    /** How unknown fields in requests are handled. */
    UnknownFields unknownFields() {
        return context.options().strict() ? UnknownFields.REJECT : UnknownFields.IGNORE;
    }

    AdvisoryPublisher advisories() {
        return advisories;
    }

    Publisher publisher() {
        return publisher;
    }

    String name() {
        return core.name();
    }

    /** Publishes a message; returns the number of receivers. */
    int publish(byte[] subject, byte[] headers, byte[] payload) {
        outbound.to(subject).body(headers, payload);
        return publisher.publish(outbound);
    }

    /** Publishes a message with a reply subject; returns the number of receivers. */
    int publish(byte[] subject, byte[] reply, byte[] headers, byte[] payload) {
        outbound.to(subject).reply(reply, 0, reply.length).body(headers, payload);
        return publisher.publish(outbound);
    }

    /** Publishes a client's request to the API once more. */
    void repeat(byte[] subject, byte[] reply, byte[] headers, byte[] payload) {
        requester.publish(outbound.to(subject).reply(reply, 0, reply.length).body(headers, payload));
    }

    /** Subscribes; {@code receiver} is called on the control lane. */
    Subscription subscribe(String subject, LaneReceiver receiver) {
        return subscribe(subject, context.intake().sinkOf(receiver));
    }

    /** Subscribes with a sink of its own. */
    Subscription subscribe(String subject, MessageSink sink) {
        Subscription subscription = new Subscription(sink, subject.getBytes(StandardCharsets.UTF_8), null, NO_SID);
        core.interest().add(subscription);
        subscriptions.add(subscription);
        return subscription;
    }

    /** Whether any server has a subscription to exactly this subject. */
    boolean hasSubscriptionTo(byte[] subject) {
        Matches<Subscription> matches = core.interest().match(subject, 0, subject.length);
        return IntStream.range(0, matches.plainCount())
                .anyMatch(i -> Arrays.equals(matches.plain(i).subject(), subject));
    }

    /** Calls {@code onChange} on the control lane when the interest in a subject changes; run the result to cancel. */
    Runnable watchInterest(byte[] subject, Runnable onChange) {
        Runnable toLane = () -> context.lane().execute(onChange);
        core.interest().watch(subject, toLane);
        return () -> core.interest().unwatch(subject, toLane);
    }

    void unsubscribe(Subscription subscription) {
        core.interest().remove(subscription);
        subscriptions.remove(subscription);
    }

    /** Removes the account's API subscriptions. */
    void unsubscribeAll() {
        subscriptions.forEach(core.interest()::remove);
        subscriptions.clear();
    }

    /** Counts a response. */
    void count(boolean isError) {
        total.increment();
        if (isError) {
            errors.increment();
        }
        if (account != null) {
            account.resources().totals().countRequest(isError);
        }
    }

    /** How many requests were answered. */
    long total() {
        return total.sum();
    }

    /** How many requests were answered with an error. */
    long errors() {
        return errors.sum();
    }
}
