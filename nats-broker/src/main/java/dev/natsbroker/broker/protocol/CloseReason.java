package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.refusal.RefusalCause;

/** Why a connection was closed, with the text that monitoring and disconnect events show. */
public enum CloseReason {
    /** The client closed its side. */
    CLIENT_CLOSED("Client Closed"),
    /** No CONNECT in time. */
    AUTHENTICATION_TIMEOUT("Authentication Timeout"),
    /** Wrong or missing credentials. */
    AUTHENTICATION_FAILURE("Authentication Failure"),
    /** The user's credentials have expired. */
    AUTHENTICATION_EXPIRED("Authentication Expired"),
    /** The user's credentials were revoked. */
    CREDENTIALS_REVOKED("Credentials Revoked"),
    /** The TLS handshake failed or timed out. */
    TLS_HANDSHAKE_ERROR("TLS Handshake Failure"),
    /** The client's pending bytes exceeded {@code max_pending}. */
    SLOW_CONSUMER_PENDING_BYTES("Slow Consumer (Pending Bytes)"),
    /** A write to the client made no progress for {@code write_deadline}. */
    SLOW_CONSUMER_WRITE_DEADLINE("Slow Consumer (Write Deadline)"),
    /** The socket failed while writing. */
    WRITE_ERROR("Write Error"),
    /** The socket failed while reading. */
    READ_ERROR("Read Error"),
    /** The client reported an error of its own with {@code -ERR}. */
    PARSE_ERROR("Parse Error"),
    /** Too many unanswered PINGs. */
    STALE_CONNECTION("Stale Connection"),
    /** The peer violated the protocol. */
    PROTOCOL_VIOLATION("Protocol Violation"),
    /** A {@code protocol} other than 0 or 1 in CONNECT. */
    BAD_CLIENT_PROTOCOL_VERSION("Bad Client Protocol Version"),
    /** The server's connection limit is reached. */
    MAX_CONNECTIONS_EXCEEDED("Maximum Connections Exceeded"),
    /** The account's connection limit is reached. */
    MAX_ACCOUNT_CONNECTIONS_EXCEEDED("Maximum Account Connections Exceeded"),
    /** A payload beyond {@code max_payload}. */
    MAX_PAYLOAD_EXCEEDED("Maximum Message Payload Exceeded"),
    /** A line beyond {@code max_control_line}. */
    MAX_CONTROL_LINE_EXCEEDED("Maximum Control Line Exceeded"),
    /** More subscriptions than a lowered limit allows. */
    MAX_SUBSCRIPTIONS_EXCEEDED("Maximum Subscriptions Exceeded"),
    /** The server is shutting down. */
    SERVER_SHUTDOWN("Server Shutdown"),
    /** The account of the user no longer exists. */
    MISSING_ACCOUNT("Missing Account"),
    /** {@code no_responders} without headers. */
    NO_RESPONDERS_REQUIRES_HEADERS("No Responders Requires Headers"),
    /** An operator closed it. */
    KICKED("Kicked"),
    /** A client on a port for servers, or a server on the port of another kind of connection. */
    WRONG_PORT("Incorrect Port"),
    /** The two servers are already connected. */
    DUPLICATE_ROUTE("Duplicate Route"),
    /** The remote server was removed from the configuration. */
    ROUTE_REMOVED("Route Removed"),
    /** The remote server has the same name as this one. */
    DUPLICATE_SERVER_NAME("Duplicate Server Name"),
    /** The other server belongs to another cluster. */
    CLUSTER_NAME_CONFLICT("Cluster Name Conflict"),
    /** The connection was signed by an untrusted proxy. */
    PROXY_NOT_TRUSTED("Proxy Not Trusted"),
    /** The user must connect through a proxy. */
    PROXY_REQUIRED("Proxy Required"),
    /** Another MQTT client has connected with the same client id. */
    DUPLICATE_CLIENT_ID("Duplicate Client ID"),
    /** JetStream could not store or load the state of an MQTT client. */
    STORE_FAILURE("JetStream Failure");

    private final String text;

    CloseReason(String text) {
        this.text = text;
    }

    /** The text shown to operators. */
    public String text() {
        return text;
    }

    /** How it is counted when the server closes a connection with an error for this reason. */
    public RefusalCause cause() {
        return switch (this) {
            case CLIENT_CLOSED, WRITE_ERROR, READ_ERROR, SERVER_SHUTDOWN, KICKED, ROUTE_REMOVED ->
                RefusalCause.INTERNAL_ERROR; // no error of the peer leads to these
            case AUTHENTICATION_TIMEOUT -> RefusalCause.LOGIN_TIMEOUT;
            case AUTHENTICATION_FAILURE, MISSING_ACCOUNT, PROXY_NOT_TRUSTED, PROXY_REQUIRED ->
                RefusalCause.LOGIN_REJECTED;
            case AUTHENTICATION_EXPIRED, CREDENTIALS_REVOKED -> RefusalCause.CREDENTIALS_ENDED;
            case TLS_HANDSHAKE_ERROR -> RefusalCause.HANDSHAKE_FAILED;
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE -> RefusalCause.SLOW_CONSUMER;
            case STALE_CONNECTION -> RefusalCause.STALE_CONNECTION;
            case PARSE_ERROR, PROTOCOL_VIOLATION, BAD_CLIENT_PROTOCOL_VERSION, NO_RESPONDERS_REQUIRES_HEADERS ->
                RefusalCause.PROTOCOL_VIOLATION;
            case MAX_CONNECTIONS_EXCEEDED, MAX_ACCOUNT_CONNECTIONS_EXCEEDED -> RefusalCause.CONNECTION_LIMIT;
            case MAX_PAYLOAD_EXCEEDED, MAX_CONTROL_LINE_EXCEEDED -> RefusalCause.MESSAGE_TOO_LARGE;
            case MAX_SUBSCRIPTIONS_EXCEEDED -> RefusalCause.SUBSCRIPTION_LIMIT;
            case WRONG_PORT, DUPLICATE_ROUTE, DUPLICATE_SERVER_NAME, CLUSTER_NAME_CONFLICT ->
                RefusalCause.LINK_REJECTED;
            case DUPLICATE_CLIENT_ID -> RefusalCause.CLIENT_REPLACED;
            case STORE_FAILURE -> RefusalCause.MQTT_STORE_FAILED;
        };
    }
}
