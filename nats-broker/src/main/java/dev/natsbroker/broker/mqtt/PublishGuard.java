package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.Login;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.subject.Subjects;
import io.netty.buffer.ByteBufUtil;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Applies to a device's messages what applies to a NATS client's: mappings, permissions, the verified sender and limits. Owned by the event loop. */
final class PublishGuard {

    /** For the headers that a stored message gains, beside its subject. */
    private static final int STORED_HEADER_BYTES = 256;

    /**
     * The outcome of a check.
     *
     * @param message what to publish; null if it is denied, or a mapping drops it
     */
    record Verdict(@Nullable Publication message, ReasonCode reason) {}

    private final ClientConnection connection;
    private final Login login;
    private final AccountStores stores;

    PublishGuard(ClientConnection connection, Login login, AccountStores stores) {
        this.connection = connection;
        this.login = login;
        this.stores = stores;
    }

    String subjectOf(String topic) {
        String subject = Topics.toSubject(topic);
        requireSubject(subject == null ? -1 : ByteBufUtil.utf8Bytes(subject));
        return Objects.requireNonNull(subject);
    }

    /** @param length what {@link Topics#toSubject} has returned */
    void requireSubject(int length) {
        PacketException.require(length > 0, ReasonCode.TOPIC_NAME_INVALID, "the topic name is empty or has a wildcard");
        PacketException.require(
                length <= connection.settings().maxControlLine(),
                ReasonCode.TOPIC_NAME_INVALID,
                "the topic name is longer than max_control_line");
    }

    /** Returns the message to route, or null. */
    @Nullable
    Message admit(Message message, int maxPayload) {
        requireSize(message.bodyLength(), maxPayload);
        return Router.map(message, login.matchCache()) && isAllowed(message) ? withSender(message) : null;
    }

    Verdict check(Publication message) {
        Message head = stores.client.compose(message.subject(), "", message.headers(), new byte[0]);
        int serverMax = connection.settings().maxPayload();
        requireSize(head.bodyLength() + message.payload().length, login.maxPayload(serverMax));
        if (!Router.map(head, login.matchCache())) {
            return new Verdict(null, ReasonCode.SUCCESS);
        }
        if (!isAllowed(head)) {
            return new Verdict(null, ReasonCode.NOT_AUTHORIZED);
        }
        Message verified = withSender(head);
        // Another server would close its connection to this one for an oversized message.
        if (stores.loop.options().hasOtherServers()) {
            requireSize(
                    verified.bodyLength() + message.payload().length + verified.subjectLength() + STORED_HEADER_BYTES,
                    serverMax);
        }
        if (verified == head && head.subjectBuffer() == head.buffer()) {
            return new Verdict(message, ReasonCode.SUCCESS);
        }
        MessageSnapshot changed = MessageSnapshot.of(verified);
        return new Verdict(
                new Publication(changed.subject(), message.qos(), changed.headers(), message.payload()),
                ReasonCode.SUCCESS);
    }

    /** Whether the user may publish to this mapped subject. */
    boolean isAllowed(String subject) {
        return isAllowed(stores.client.compose(subject, "", "", new byte[0]));
    }

    private boolean isAllowed(Message message) {
        if (!Topics.isInternal(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                && login.mayPublish(message)) {
            return true;
        }
        stores.loop
                .log()
                .error(connection.label() + "Publish Violation - Subject "
                        + Subjects.quote(message.subjectBuffer(), message.subjectOffset(), message.subjectLength()));
        return false;
    }

    private Message withSender(Message message) {
        if (!login.account().verifiesSenders()) {
            return message;
        }
        Message verified = login.sender().applyTo(message, connection.loop().router());
        requireSize(verified.bodyLength(), connection.settings().maxPayload());
        return verified;
    }

    private static void requireSize(int size, int max) {
        if (size > max) {
            throw new PacketException(
                    ReasonCode.PACKET_TOO_LARGE,
                    "the message has " + size + " bytes with its headers, but max_payload is " + max);
        }
    }
}
