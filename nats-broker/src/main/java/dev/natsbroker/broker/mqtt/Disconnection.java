package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.StoreException;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.refusal.RefusalCause;
import org.jspecify.annotations.Nullable;

/** Why the server closes an MQTT connection, in the terms of monitoring and in those of the client. */
record Disconnection(CloseReason closeReason, ReasonCode code, String problem) {

    /** Null if the client or its socket has ended the connection. */
    static @Nullable Disconnection of(CloseReason reason) {
        ReasonCode code = switch (reason) {
            case AUTHENTICATION_FAILURE, CREDENTIALS_REVOKED, MISSING_ACCOUNT, PROXY_NOT_TRUSTED, PROXY_REQUIRED ->
                ReasonCode.NOT_AUTHORIZED;
            case AUTHENTICATION_EXPIRED -> ReasonCode.MAXIMUM_CONNECT_TIME;
            case MAX_CONNECTIONS_EXCEEDED, MAX_ACCOUNT_CONNECTIONS_EXCEEDED, MAX_SUBSCRIPTIONS_EXCEEDED ->
                ReasonCode.QUOTA_EXCEEDED;
            case STALE_CONNECTION -> ReasonCode.KEEP_ALIVE_TIMEOUT;
            case SERVER_SHUTDOWN -> ReasonCode.SERVER_SHUTTING_DOWN;
            case KICKED -> ReasonCode.ADMINISTRATIVE_ACTION;
            case DUPLICATE_CLIENT_ID -> ReasonCode.SESSION_TAKEN_OVER;
            default -> null;
        };
        return code == null ? null : new Disconnection(reason, code, reason.text());
    }

    static Disconnection of(Throwable failure) {
        String problem = PacketWriter.printable(String.valueOf(failure.getMessage()));
        if (failure instanceof PacketException packet) {
            CloseReason reason = packet.reason() == ReasonCode.PACKET_TOO_LARGE
                    ? CloseReason.MAX_PAYLOAD_EXCEEDED
                    : CloseReason.PROTOCOL_VIOLATION;
            return new Disconnection(reason, packet.reason(), problem);
        }
        if (failure instanceof StoreException) {
            ReasonCode code = StoreException.is(failure, StoreException.Kind.QUOTA)
                    ? ReasonCode.QUOTA_EXCEEDED
                    : ReasonCode.SERVER_UNAVAILABLE;
            return new Disconnection(CloseReason.STORE_FAILURE, code, problem);
        }
        return new Disconnection(
                CloseReason.STORE_FAILURE, ReasonCode.UNSPECIFIED_ERROR, PacketWriter.printable(failure.toString()));
    }

    RefusalCause cause() {
        return switch (code) {
            case NOT_AUTHORIZED -> RefusalCause.PUBLISH_DENIED;
            case QUOTA_EXCEEDED -> RefusalCause.MQTT_LIMIT;
            case UNSPECIFIED_ERROR -> RefusalCause.INTERNAL_ERROR;
            default -> closeReason.cause();
        };
    }

    /** A client that meets a limit or lacks a permission has violated no protocol. */
    String logText() {
        boolean isRefusal = closeReason == CloseReason.PROTOCOL_VIOLATION
                && (code == ReasonCode.NOT_AUTHORIZED || code == ReasonCode.QUOTA_EXCEEDED);
        return (isRefusal ? "MQTT client refused" : closeReason.text()) + ": " + problem;
    }
}
