package dev.natsbroker.broker.refusal;

import java.util.Locale;

/**
 * Why the server refuses, drops or fails something. Meters and scripts depend on the labels. A new cause needs its rule in
 * {@code RefusalChecks}, from which its row in the manual follows, and a test that provokes it and calls {@code Counted.assertCounted}.
 */
public enum RefusalCause {
    // ---- connections ----
    CONNECTION_LIMIT(
            "has rejected {connection} at a connection limit",
            "Raise max_connections of the server or the account, or use /connz to find clients that leak connections."),
    OUT_OF_DESCRIPTORS(
            "has refused {connection} for lack of file descriptors",
            "Raise the limit of open files (ulimit -n, or LimitNOFILE of systemd), or close the connections that are not needed."),
    ACCEPT_FAILED(
            "has had {failure} to accept a connection",
            "Raise the limit of open files (ulimit -n, or LimitNOFILE of systemd), or free the resource that the error names."),
    HANDSHAKE_RATE(
            "has rejected {connection} at the TLS rate limit",
            "Raise connection_rate_limit in the tls block, or make the clients reconnect less often."),
    HANDSHAKE_FAILED(
            "has had {failed handshake}",
            "Check that both sides use the same protocol and trust each other's certificates, and that no certificate has expired."),
    HANDSHAKE_ABANDONED(
            "has had {connection} closed before the handshake",
            "TCP probes of load balancers are the usual cause. Point the probes at /healthz on the monitoring port instead."),
    LOGIN_REJECTED("has rejected {login}", "Correct the credentials of these clients, or block their addresses."),
    LOGIN_TIMEOUT(
            "has closed {connection} that did not log in within the timeout",
            "If these are real clients on a slow network, raise timeout in the authorization block."),
    LOGIN_UNDECIDED(
            "could not verify {login} in time",
            "Check that the auth callout and the account resolver respond, and that the server has enough CPU"
                    + " time to check password hashes."),
    CREDENTIALS_ENDED(
            "has closed {connection} whose credentials had expired or were revoked",
            "Give these clients new credentials before the old ones expire."),
    ACCOUNT_EXPIRED(
            "has rejected {connection} of an account that has expired or was removed",
            "Renew the JWT of the account and push it to the servers. Its users do not need new credentials."),
    ACCOUNT_NOT_LOADED(
            "has had {failure} to load an account",
            "Check that the resolver can be reached, or correct the JWT of the account and push it again."),
    AUTH_CALLOUT_ABSENT(
            "has rejected {login} because no auth callout is running",
            "Start the auth callout service, and check that it can log in and subscribe to $SYS.REQ.USER.AUTH."),
    AUTH_CALLOUT_FAILED(
            "has rejected {login} because the auth callout gave no valid response",
            "Check the log of the auth callout service. The service must respond within the authorization"
                    + " timeout, and use the configured keys."),
    PROTOCOL_VIOLATION(
            "has closed {connection} for a protocol violation",
            "Check that the peer connects to the right port for its protocol. If it does, upgrade its client library."),
    LINK_REJECTED(
            "has had {connection} with other servers rejected",
            "Compare the names, ports and credentials in the configurations of both servers."),
    STALE_CONNECTION(
            "has closed {connection} that had stopped responding",
            "Check the network and whether the peer is blocked, or raise ping_interval or ping_max."),
    CLIENT_REPLACED(
            "has replaced {MQTT client} by another with the same client ID", "Give each device a unique client ID."),
    SLOW_CONSUMER(
            "has disconnected {slow consumer}, with loss of messages",
            "Make the receiver faster, or have it consume from a JetStream stream at its own pace."),

    // ---- publishing and subscribing ----
    PUBLISH_DENIED(
            "has dropped {message} for lack of permission",
            "Allow the subject in the user's publish permissions, or change the client to publish to an allowed subject."),
    SUBSCRIPTION_DENIED(
            "has refused {subscription} for lack of permission",
            "Allow the subject in the user's subscribe permissions. The client must then subscribe again."),
    DELIVERY_DENIED(
            "has withheld {message} from a reader for lack of permission",
            "Allow the subject in the user's subscribe permissions, or exclude it from the consumer's filter."),
    CONSOLE_DENIED(
            "has denied {operation} to users of the console",
            "Give the user the permissions that the console page needs."),
    INDIRECT_PUBLISH_DENIED(
            "has dropped {message} that it must not publish on a user's behalf",
            "Change the republish destination, deliver subject, reply subject or schedule that points to the subject in the error."),
    INVALID_SUBJECT("has received {invalid subject}", "Correct the subject in the client."),
    SUBSCRIPTION_LIMIT(
            "has refused {subscription} at a limit",
            "Raise max_subscriptions or the limit that the error names, or find the clients that never unsubscribe."),
    HEAP_LIMIT(
            "has refused {operation} for lack of heap",
            "Make the client release resources, such as subscriptions that it no longer needs, or give the"
                    + " server a larger heap (-Xmx). Raising the limit that the error names does not help."),
    MESSAGE_TOO_LARGE(
            "has refused {message} that exceeded a size limit",
            "Send smaller messages, use an object store, or raise max_payload, max_control_line or max_connect_line."),
    TOO_LARGE_FOR_LINK(
            "has not forwarded {message} that exceeded another server's size limit",
            "Give all connected servers the same max_payload and max_control_line, or send smaller messages."),
    IMPORT_LOOP(
            "has dropped {message} that crossed too many accounts",
            "Remove the cycle from the imports and mappings of the accounts."),
    NO_RESPONDERS(
            "has had no responder for {request}",
            "Start the service that answers on this subject. For a JetStream publish, create a stream with the subject."),
    TRACE_DROPPED(
            "has dropped {message trace report}",
            "Trace fewer messages, or request compressed reports with the header Accept-Encoding: gzip."),

    // ---- streams ----
    STREAM_FULL(
            "has refused {message} at its limits",
            "Raise the stream's max_msgs or max_bytes, or remove messages."
                    + " In a work queue or interest stream, check that the consumers keep up."),
    STORAGE_LIMIT(
            "has refused {message} for lack of storage",
            "Delete or purge streams, or raise the storage limit of the account or server."),
    STREAM_BUSY(
            "has refused {message} that arrived too fast",
            "Make the publishers wait for acknowledgements, or raise the stream's rate limit or the server's max_buffered_msgs."),
    STREAM_UNAVAILABLE(
            "has refused {message} while it had no leader",
            "Check the stream's servers. Make the publishers retry with a Nats-Msg-Id header, which prevents duplicates."),
    PUBLISH_LOST(
            "has missed {message} without a reply subject while it had no leader",
            "These messages were not stored. Publish with the JetStream API, which reports such failures, and retry failed publishes."),
    STORE_FAILED(
            "has failed to store {message}",
            "Find the cause in the server's log, and fix it. Then publish the messages again."),
    READ_FAILED(
            "has had {failure} to read from its disk",
            "Check the disk and the limit of open files. The server's log names the file."
                    + " The stream resumes automatically when the file is readable."),
    NOT_LOADED(
            "has had {failure} to load stored data",
            "Find the cause in the server's log. If the log names a consumer, recreate the consumer. Otherwise restore the stream from a backup."),
    MESSAGE_INVALID(
            "has refused {message} that its configuration does not allow",
            "Correct the publisher, or update the stream so that it allows these messages."),
    CONDITION_NOT_MET(
            "has refused {message} whose condition was not met",
            "Make the publisher read the current state, such as the last sequence, before it retries."),
    SCHEDULE_FAILED("has failed to publish {scheduled message}", "Make room in the stream, or correct the schedule."),

    // ---- consumers ----
    MESSAGE_MISSED(
            "has missed {message} that a limit removed",
            "Raise the stream's limit, or make its consumers and mirrors faster."),
    MESSAGE_GIVEN_UP(
            "has given up on {message} without a dead letter",
            "Find the error in the application's log, and give the consumer a dead letter subject."),

    // ---- requests to the server ----
    REQUEST_DECLINED(
            "has declined {request} for something that does not exist or already exists",
            "Occasional requests of this kind are normal. If a client keeps repeating one, check the name and"
                    + " the account that it uses."),
    REQUEST_FAILED(
            "has answered {request} with an error",
            "Depending on the error, correct the client's request or fix the cause on the server."),
    REQUEST_LIMIT(
            "has refused {request} at a JetStream limit",
            "Delete unused streams or consumers, or raise the account or server limit that the error names."),
    REQUEST_UNAVAILABLE(
            "has refused {request} while JetStream was unavailable",
            "Check the other findings for a missing server or leader. Make the clients retry their requests."),
    REQUEST_DROPPED(
            "has dropped {request} because a queue was full",
            "Find the clients that send too many requests or acknowledgements, or raise request_queue_limit or max_buffered_msgs."),

    // ---- MQTT ----
    MQTT_LIMIT(
            "has refused {MQTT operation} at a limit", "Raise the limit that the error names, or end unused sessions."),
    MQTT_QUEUE_FULL(
            "has dropped {message} from the queue of an MQTT session",
            "End the sessions of devices that will not reconnect, or raise max_queued_messages, max_queued_bytes or max_queued_age."),
    MQTT_STORE_FAILED(
            "has failed to store {MQTT operation}",
            "Check that JetStream is enabled for the account, is available, and has free storage."),
    MQTT_MESSAGE_EXPIRED(
            "has dropped {expired MQTT message}", "Set a longer message expiry interval in the publishers."),
    MQTT_MESSAGE_UNFIT(
            "has dropped {message} that an MQTT client cannot receive",
            "Raise the maximum packet size of the device, send smaller messages, or use subjects that are valid MQTT topics."),

    // ---- the server itself ----
    RELOAD_REJECTED(
            "has rejected {reload}",
            "Correct the configuration. If it changes an option that cannot be reloaded, restart the server."),
    REPLICATION_DROPPED(
            "has dropped {internal message} of the JetStream cluster",
            "Check that all servers run the same release, or two consecutive releases."),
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
