package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Changes the subscriptions of a session: first its record, then the consumers, which a reconnect can derive from it. One change at a time. */
final class SessionSubscriptions {

    private static final int ENDED_MAX = 4096;

    private final SessionLease lease;
    private final SessionState state;
    private final SessionConsumer consumer;
    private final GroupMembers members;

    SessionSubscriptions(SessionLease lease, SessionConsumer consumer, GroupMembers members) {
        this.lease = lease;
        this.state = lease.state;
        this.consumer = consumer;
        this.members = members;
    }

    CompletableFuture<Void> resume() {
        return consumer.resume().thenCompose(resumed -> reconcileGroups());
    }

    /** Devices repeat their subscriptions at every connect, which writes nothing. */
    CompletableFuture<Void> add(Collection<MqttSubscription> granted) {
        List<MqttSubscription> changed = granted.stream()
                .filter(each -> !each.equals(find(each.filter())))
                .toList();
        if (changed.isEmpty()) {
            return Stages.done();
        }
        PacketException.require(
                state.ended.size() < ENDED_MAX,
                ReasonCode.QUOTA_EXCEEDED,
                "too many replaced subscriptions await their messages; reconnect");
        consumer.requireRoomFor(changed);
        if (state.consumer == null && changed.stream().allMatch(each -> each.qos() == 0)) {
            return change(() -> changed.forEach(each -> put(each, 0)));
        }
        return lease.stores
                .messages
                .end()
                .thenCompose(end -> change(() -> changed.forEach(each -> {
                    if (put(each, end.sequence()).needsConsumer()) {
                        consumer.reserve(end);
                    } else if (each.qos() > 0 && !state.groups.contains(each.filter())) {
                        state.groups.add(each.filter());
                    }
                })));
    }

    /** Returns the step that undoes a later {@link #add} of these subscriptions. */
    Supplier<CompletableFuture<Void>> undoOf(Collection<MqttSubscription> granted) {
        List<String> filters =
                granted.stream().map(MqttSubscription::filter).collect(Collectors.toCollection(ArrayList::new));
        List<MqttSubscription> before =
                filters.stream().map(this::find).filter(Objects::nonNull).toList();
        return () -> {
            // Those that had a consumer are only replaced, and so keep their messages.
            before.stream().filter(each -> each.qos() > 0).forEach(each -> filters.remove(each.filter()));
            return remove(filters).thenCompose(removed -> add(before));
        };
    }

    CompletableFuture<Void> remove(Collection<String> filters) {
        return filters.isEmpty()
                ? Stages.done()
                : change(() -> filters.forEach(filter -> end(filter, consumer.committedTo())));
    }

    @Nullable
    MqttSubscription find(String filter) {
        SessionSubscription found = state.subscriptions.get(filter);
        return found == null ? null : found.granted();
    }

    /** A subscription that replaces another continues where that one ends. With QoS 0 it cannot, so the old one keeps what is stored. */
    private SessionSubscription put(MqttSubscription granted, long streamEnd) {
        SessionSubscription old =
                end(granted.filter(), Math.max(consumer.committedTo(), granted.qos() == 0 ? streamEnd : 0));
        long since = old != null && old.needsConsumer() ? Math.max(old.since(), consumer.committedTo()) : streamEnd;
        SessionSubscription added = new SessionSubscription(granted, since, 0);
        state.subscriptions.put(granted.filter(), added);
        return added;
    }

    private @Nullable SessionSubscription end(String filter, long until) {
        SessionSubscription old = state.subscriptions.remove(filter);
        if (old != null && old.needsConsumer() && until > old.since()) {
            state.ended.add(new SessionSubscription(old.granted(), old.since(), until));
        }
        return old;
    }

    private CompletableFuture<Void> change(Runnable edit) {
        SessionState.ConsumerName consumerBefore = state.consumer;
        int groupsBefore = state.groups.size();
        edit.run();
        boolean hasOtherSubjects = consumer.subscriptionsChanged();
        boolean needsCleanup = !Objects.equals(state.consumer, consumerBefore) || state.groups.size() != groupsBefore;
        return (needsCleanup ? lease.save() : lease.saveIfKept())
                .thenCompose(saved -> hasOtherSubjects ? consumer.configure() : Stages.done())
                .thenCompose(configured -> reconcileGroups());
    }

    private CompletableFuture<Void> reconcileGroups() {
        return Stages.forEach(state.groups, filter -> {
            MqttSubscription granted = find(filter);
            return granted == null || granted.qos() == 0
                    ? members.leave(filter).thenRun(() -> state.groups.remove(filter))
                    : members.join(granted);
        });
    }

    void close() {
        consumer.close();
        members.close();
    }

    /** Drops the filters of ended subscriptions, which would collect messages while the client is absent. */
    CompletableFuture<Void> trim() {
        SessionState.ConsumerName name = state.consumer;
        if (name == null || state.ended.isEmpty() || !state.outlivesConnection()) {
            return Stages.done();
        }
        // One that ends at a message of another subject is never reached by the floor.
        return lease.stores
                .messages
                .isDrained(name.name())
                .thenCompose(isDrained -> change(() -> {
                    if (isDrained) {
                        state.ended.clear();
                    }
                }));
    }
}
