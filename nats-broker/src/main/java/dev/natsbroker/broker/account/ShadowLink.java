package dev.natsbroker.broker.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.DeliveryDenial;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.QueueRetry;
import dev.natsbroker.broker.message.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * Forwards imported messages over a leaf node connection, under their subject in the connection's account. Instances for the same connection
 * and import are equal, so that the remote server receives a message once. Thread-safe.
 */
public record ShadowLink(LinkSink link, StreamImport imported) implements LinkSink {

    private static final String MQTT_STORED = "Nmqtt-Stored";
    private static final byte[] MQTT_STORED_NAME = (MQTT_STORED + ':').getBytes(UTF_8);
    private static final HeaderEdit NOT_STORED = HeaderEdit.setting(MQTT_STORED, "");

    @Override
    public ConnectionKind kind() {
        return link.kind();
    }

    @Override
    public boolean isAnnounced() {
        return link.isAnnounced();
    }

    @Override
    public boolean takesFrom(MessageSource source, boolean isForGroup) {
        return link.takesImportsFrom(source);
    }

    @Override
    public QueueRetry queueRetry() {
        return link.queueRetry();
    }

    @Override
    public @Nullable DeliveryDenial denialOf(Message message) {
        return link.isTooLarge(message) ? DeliveryDenial.TOO_LARGE : null;
    }

    @Override
    public boolean denies(Message message, Subscription subscription) {
        return link.denies(message, subscription);
    }

    @Override
    public void reportDenial(Message message) {
        link.reportDenial(message);
    }

    @Override
    public boolean servesQueue(Message message, byte[] queue, DeliveryBatch batch) {
        byte[] subject = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        mapSubject(message, batch);
        try {
            DeliveryDenial denial = link.denialOf(message);
            return (denial == null || denial == DeliveryDenial.TOO_LARGE) && link.servesQueue(message, queue, batch);
        } finally {
            message.reroute(subject, offset, length);
        }
    }

    @Override
    public boolean forward(Message message, MessageSource source, QueueNames queues, DeliveryBatch batch) {
        byte[] subject = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        mapSubject(message, batch);
        try {
            return link.forward(asNotStored(message), source, queues, batch);
        } finally {
            message.reroute(subject, offset, length); // restored for the next receiver
        }
    }

    /** An MQTT message is stored only in its own account, and the remote server cannot tell that it was imported. The copy is no larger. */
    private static Message asNotStored(Message message) {
        String mark = message.headersLength() == 0 ? null : HeaderLines.value(message, MQTT_STORED_NAME);
        if (mark == null) {
            return message;
        }
        Message copy = NOT_STORED.copy(message, new OutboundMessage());
        return copy.bodyLength() <= message.bodyLength() ? copy : message;
    }

    private void mapSubject(Message message, DeliveryBatch batch) {
        int length = message.subjectLength();
        byte[] there = batch.subjectSpace(imported.subjects().spaceFor(length));
        message.reroute(
                there, 0, imported.subjects().map(message.subjectBuffer(), message.subjectOffset(), length, there));
    }
}
