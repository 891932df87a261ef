package dev.natsbroker.broker.refusal;

import java.util.Locale;

/**
 * Why the server refuses, drops or fails something. Meters and scripts depend on the labels. A new cause needs its rule in
 * {@code RefusalChecks}, from which its row in the manual follows, and a test that provokes it and calls {@code Counted.assertCounted}.
 */
public enum RefusalCause {
    // ---- connections ----
    CONNECTION_LIMIT(
            "has rejected {connection} at a limit",
            "Raise max_connections of the server or the limit of the account, or find the clients that leak connections."),
    OUT_OF_DESCRIPTORS(
            "has refused {connection} for lack of file descriptors",
            "Raise the limit of open files (ulimit -n, or LimitNOFILE of systemd), or close the connections that are not needed."),
    ACCEPT_FAILED(
            "has had {failure} to accept a connection",
            "Raise the limit of open files (ulimit -n, or LimitNOFILE of systemd), or free what else the error names."),
    HANDSHAKE_RATE(
            "has rejected {connection} at the rate limit of TLS",
            "Raise connection_rate_limit in the tls block, or let the clients reconnect less often."),
    HANDSHAKE_FAILED(
            "has had {failed handshake}",
            "Check that both sides use the same protocol, trust each other's certificates, and that these have not expired."),
    HANDSHAKE_ABANDONED(
            "has had {connection} end before a handshake",
            "Probes of load balancers do that; let them ask /healthz instead."),
    LOGIN_REJECTED("has rejected {login}", "Correct the credentials of these clients, or block their addresses."),
    LOGIN_TIMEOUT(
            "has closed {connection} without a login in time",
            "For slow networks, raise the timeout in the authorization block."),
    LOGIN_UNDECIDED(
            "has not checked {login} in time",
            "Check that the auth callout and the account resolver respond, and that the server has processor time for password hashes."),
    CREDENTIALS_ENDED(
            "has closed {connection} whose credentials had expired or were revoked",
            "Give these clients new credentials before the old ones end."),
    ACCOUNT_EXPIRED(
            "has rejected {connection} of an account that has expired or was removed",
            "Renew the JWT of the account and push it to the servers; the credentials of its users can stay."),
    ACCOUNT_NOT_LOADED(
            "has had {failure} to load an account",
            "Check that the resolver can be reached, or correct the JWT of the account and push it again."),
    AUTH_CALLOUT_ABSENT(
            "has rejected {login} because no auth callout is running",
            "Start the auth callout service, and check that it can log in and subscribe to $SYS.REQ.USER.AUTH."),
    AUTH_CALLOUT_FAILED(
            "has rejected {login} without a valid response of the auth callout",
            "Read the log of the auth callout service. It must respond within the authorization timeout, with the configured keys."),
    PROTOCOL_VIOLATION(
            "has closed {connection} for a violation of the protocol",
            "Check that the other side connects to the port for its protocol, and upgrade its library."),
    LINK_REJECTED(
            "has had {connection} with other servers rejected",
            "Compare the names, ports and credentials in the configurations of both servers."),
    STALE_CONNECTION(
            "has closed {connection} that had stopped responding",
            "Check the network and the other side, or raise ping_interval or ping_max."),
    CLIENT_REPLACED(
            "has replaced {MQTT client} by another with the same client ID",
            "Give each device a client ID of its own."),
    SLOW_CONSUMER(
            "has disconnected {slow consumer}, with loss of messages",
            "Make the receiver faster, or let it read from a stream."),

    // ---- publishing and subscribing ----
    PUBLISH_DENIED(
            "has dropped {message} for lack of permission",
            "Allow the subject in the permissions of the user, or let the client publish elsewhere."),
    SUBSCRIPTION_DENIED(
            "has refused {subscription} for lack of permission",
            "Allow the subject in the permissions of the user, and let the client subscribe again."),
    DELIVERY_DENIED(
            "has withheld {message} of a consumer for lack of permission",
            "Allow the subject in the permissions of the user, or exclude it by the consumer's filter."),
    CONSOLE_DENIED(
            "has denied {operation} to users of the console", "Give the user the permissions that the page needs."),
    INDIRECT_PUBLISH_DENIED(
            "has dropped {message} that it would have published for a user",
            "Change the republish destination, deliver subject, reply subject or schedule that leads there."),
    INVALID_SUBJECT("has received {invalid subject}", "Correct the subject in the client."),
    SUBSCRIPTION_LIMIT(
            "has refused {subscription} at a limit", "Raise the limit, or find the clients that never unsubscribe."),
    HEAP_LIMIT(
            "has refused {operation} for lack of heap",
            "Make the client release what it holds, such as subscriptions that it never ends, or give the server a larger heap (-Xmx)."),
    MESSAGE_TOO_LARGE(
            "has refused {message} that exceeded a size limit",
            "Send less at once, use an object store, or raise max_payload or max_control_line."),
    TOO_LARGE_FOR_LINK(
            "has withheld {message} that another server would not accept",
            "Give all connected servers the same max_payload and max_control_line, or send less at once."),
    IMPORT_LOOP(
            "has dropped {message} that crossed too many accounts",
            "Remove the cycle from the imports and mappings of the accounts."),
    NO_RESPONDERS("has had no responder for {request}", "Start the service, or create a stream with that subject."),
    TRACE_DROPPED("has dropped {report} on traced messages", "Trace fewer messages, or ask for compressed reports."),

    // ---- streams ----
    STREAM_FULL(
            "has refused {message} at its limits", "Raise the limits of the stream, or let its consumers catch up."),
    STORAGE_LIMIT(
            "has refused {message} for lack of storage",
            "Delete or purge streams, or raise the storage limit of the account or server."),
    STREAM_BUSY(
            "has refused {message} that came too fast",
            "Let the publishers wait for acknowledgements, or raise the stream's rate limit or max_buffered_msgs."),
    STREAM_UNAVAILABLE(
            "has refused {message} while it had no leader", "Let the publishers repeat them with a Nats-Msg-Id."),
    PUBLISH_LOST(
            "has missed {message} without a reply subject while it had no leader",
            "Publish through JetStream, which reports such a failure, and repeat what fails."),
    STORE_FAILED(
            "has failed to store {message}",
            "Read the cause in the server's log, and let the publishers repeat the messages."),
    READ_FAILED(
            "has had {failure} to read from its disk",
            "Check the disk and the limit of open files; the server's log names the file. The stream continues by itself."),
    NOT_LOADED(
            "has had {failure} to read what is stored",
            "Read the cause in the server's log, and restore the stream from a backup or create the consumer again."),
    MESSAGE_INVALID(
            "has refused {message} that its configuration does not allow",
            "Correct the publisher, or update the stream so that it allows them."),
    CONDITION_NOT_MET(
            "has refused {message} whose condition was not met",
            "Let the publisher read the current state and try again."),
    SCHEDULE_FAILED("has failed to publish {scheduled message}", "Make room in the stream, or correct the schedule."),

    // ---- consumers ----
    MESSAGE_MISSED(
            "has missed {message} that a limit removed",
            "Raise the limit of the stream, or make its consumers and mirrors keep up."),
    MESSAGE_GIVEN_UP(
            "has given up on {message} without a dead letter",
            "Find the error in the application's log, and give the consumer a dead letter subject."),

    // ---- requests to the server ----
    REQUEST_DECLINED(
            "has declined {request} for something that does not exist, or exists already",
            "Clients ask such questions routinely. If one was not expected, check the name and the account."),
    REQUEST_FAILED(
            "has answered {request} with an error",
            "Correct the request in the client, or the cause on the server, as the error says."),
    REQUEST_LIMIT(
            "has refused {request} at a limit of JetStream",
            "Delete what is unused, or raise the limit of the account or server."),
    REQUEST_UNAVAILABLE(
            "has refused {request} while JetStream was unavailable", "Let the clients repeat their requests."),
    REQUEST_DROPPED(
            "has dropped {request} at a full queue",
            "Find the clients that send so many requests or acknowledgements, or raise request_queue_limit or max_buffered_msgs."),

    // ---- MQTT ----
    MQTT_LIMIT(
            "has refused {MQTT operation} at a limit", "Raise the limit that the error names, or end unused sessions."),
    MQTT_QUEUE_FULL(
            "has dropped {message} from the queue of an MQTT session",
            "End the sessions of devices that will not return, or raise the limit of their queues."),
    MQTT_STORE_FAILED(
            "has failed to store {MQTT operation}", "Check that JetStream is available to the account and has space."),
    MQTT_MESSAGE_EXPIRED(
            "has dropped {expired MQTT message}", "Let the publishers set a longer message expiry interval."),
    MQTT_MESSAGE_UNFIT(
            "has dropped {message} that an MQTT client cannot receive",
            "Raise the maximum packet size of the device, send less at once, or use subjects that are valid topics."),

    // ---- the server itself ----
    RELOAD_REJECTED(
            "has rejected {reload}",
            "Correct the configuration, or restart the server if it has a change that needs that."),
    REPLICATION_DROPPED(
            "has dropped {message} of the JetStream cluster",
            "Check that all servers run the same version, or two that follow each other."),
    INTERNAL_ERROR("has had {internal error}", "Read the server's log, and report the error with its stack trace.");

    private final String what;
    private final String remedy;

    /** @param what has the noun that is counted in braces */
    RefusalCause(String what, String remedy) {
        this.what = what;
        this.remedy = remedy;
    }

    /** One refusal for this cause. */
    public Refusal of(String text) {
        return new Refusal(this, text, "", "", "", "", 0, "", 1);
    }

    /** Its name in pages and meters. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What a server, stream or consumer has done that many times, such as "has rejected 12 logins". */
    public String describe(long count) {
        return what.replace("{", String.format(Locale.ROOT, "%,d ", count)).replace("}", count == 1 ? "" : "s");
    }

    /** What to do about it. */
    public String remedy() {
        return remedy;
    }
}
