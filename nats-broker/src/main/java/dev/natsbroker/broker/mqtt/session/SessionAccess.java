package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.TopicFilter;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;

/** What the user of a connection gets of the stored session that has its client id. */
enum SessionAccess {
    /** The session, if the CONNECT asks for it. */
    GRANTED,
    /** Only the client id: the session's user is removed, and has subscriptions that this one is denied. */
    ID_ONLY,
    /** Nothing. */
    REFUSED;

    static SessionAccess of(SessionLease lease, SessionClient client) {
        SessionUser owner = lease.state.user;
        if (owner != null && owner.is(lease.user)) {
            return GRANTED;
        }
        List<Boolean> permitted = lease.state
                .topicFilters()
                .map(filter -> isPermitted(filter, client))
                .toList();
        boolean permitsAll = !permitted.contains(false);
        if (owner == null) { // from a port without logins, from an earlier release, or from nats-server
            return permitsAll || permitted.contains(true) ? GRANTED : REFUSED;
        }
        if (lease.sessions.isRemoved(owner)) {
            return permitsAll ? GRANTED : ID_ONLY;
        }
        return permitsAll && owner.mayHaveNewKey(lease.user) ? GRANTED : REFUSED;
    }

    private static boolean isPermitted(TopicFilter filter, SessionClient client) {
        return filter.subjects().stream().allMatch(subject -> client.mayReceive(subject, filter.group()));
    }

    static PacketException refusal(String clientId) {
        return new PacketException(
                ReasonCode.NOT_AUTHORIZED,
                "the session belongs to another user; use another client id than " + Subjects.quote(clientId));
    }
}
