package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Publishes the will of a session, and removes it from its state. */
record WillPublisher(SessionLease lease) {

    CompletableFuture<Void> publish() {
        SessionState state = lease.state;
        AccountStores stores = lease.stores;
        Will will = Objects.requireNonNull(state.will);
        String obstacle = state.user == null
                ? null
                : obstacleOf(state.user, will.message().subject());
        if (obstacle != null) {
            String text = "MQTT: the will of " + Subjects.quote(state.id) + " is not published, because user "
                    + Subjects.quote(SessionUser.nameOf(state.user)) + ' ' + obstacle;
            stores.loop
                    .log()
                    .refused(Level.WARN, RefusalCause.PUBLISH_DENIED.of(text).in(stores.account));
            state.will = null;
            return Stages.done();
        }
        long now = stores.loop.nowMillis();
        Publication message =
                Sparkplug.withTimeOfDeath(will.message(), () -> now).expiringIn(will.expirySeconds(), now);
        return unlessRejected(stores.retained.retain(message))
                .thenCompose(retained ->
                        unlessRejected(stores.messages.publish(message, message.qos() == 2 ? will.id() : "", "", null)))
                .thenRun(() -> {
                    state.will = null;
                    stores.loop.count(MqttCounters.Event.WILL);
                });
    }

    /** The configuration may have changed since the device has left. */
    private @Nullable String obstacleOf(SessionUser user, String subject) {
        if (lease.sessions.isRemoved(user)) {
            return "was removed";
        }
        return lease.sessions.isDenied(user, subject) ? "may no longer publish to " + Subjects.quote(subject) : null;
    }

    /** A will that exceeds a limit must not keep its client from connecting. */
    private CompletableFuture<Void> unlessRejected(CompletableFuture<?> step) {
        return Stages.onFailure(step, failure -> {
            if (StoreException.is(failure, StoreException.Kind.UNAVAILABLE)) {
                throw new CompletionException(failure);
            }
            lease.sessions.report(lease.stores.loop, "store the will of " + Subjects.quote(lease.state.id), failure);
        });
    }
}
