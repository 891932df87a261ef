package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The memberships of one connection in shared subscriptions, which share its client's room. */
final class GroupMembers {

    private static final Comparator<GroupMember> OLDEST_FIRST = Comparator.comparingLong(GroupMember::lastSent);

    private final SessionLease lease;
    private final SessionClient client;
    private final SessionOutbox outbox;
    private final Map<String, GroupMember> byFilter = new HashMap<>();

    /** Also those that have left, while their messages are in flight. */
    private final List<GroupMember> all = new ArrayList<>();

    private boolean isClosed;

    GroupMembers(SessionLease lease, SessionClient client, SessionOutbox outbox) {
        this.lease = lease;
        this.client = client;
        this.outbox = outbox;
    }

    /** Joins a group, or replaces the options of its subscription. */
    CompletableFuture<Void> join(MqttSubscription granted) {
        GroupMember member = byFilter.get(granted.filter());
        if (member != null) {
            member.replace(granted);
            return Stages.done();
        }
        member = new GroupMember(lease, client, outbox, granted);
        byFilter.put(granted.filter(), member);
        all.add(member);
        if (isClosed) {
            member.close();
        }
        return member.join();
    }

    CompletableFuture<Void> leave(String filter) {
        GroupMember member = byFilter.remove(filter);
        if (member != null && !isClosed) {
            member.stop();
        }
        return SharedGroups.leave(lease.stores, filter, lease.key);
    }

    /** The first to ask gets the room, so that is the group which is furthest behind. */
    void outboxDrained() {
        if (!all.isEmpty()) {
            all.removeIf(GroupMember::isFinished);
            all.sort(OLDEST_FIRST);
            all.forEach(GroupMember::requestMessages);
        }
    }

    void close() {
        isClosed = true;
        all.forEach(GroupMember::close);
    }
}
