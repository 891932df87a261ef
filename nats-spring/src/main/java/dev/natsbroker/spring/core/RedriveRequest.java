package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;

/** A request of the redrive API. Blocks until the server responds. */
record RedriveRequest(String operation, String stream, String body, Duration timeout)
        implements ConnectionCallback<RedriveStatus> {
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    RedriveRequest {
        if (!stream.matches("[^\\s.*>]+")) {
            throw new IllegalArgumentException(
                    "'" + stream + "' is not the name of a stream: names have no '.', '*', '>' and spaces");
        }
    }

    static RedriveRequest start(String stream, Redrive redrive, Duration timeout) {
        String body = JsonValueUtils.mapBuilder()
                .put("filter", redrive.filter())
                .put("from", redrive.from())
                .put("to", redrive.to())
                .put("rate", redrive.rate())
                .put("unverified", redrive.unverified())
                .toJson();
        return new RedriveRequest("START", stream, body, timeout);
    }

    static RedriveRequest status(String stream, Duration timeout) {
        return new RedriveRequest("STATUS", stream, "", timeout);
    }

    static RedriveRequest cancel(String stream, Duration timeout) {
        return new RedriveRequest("CANCEL", stream, "", timeout);
    }

    @Override
    public RedriveStatus doWith(Connection connection) throws InterruptedException, JsonParseException {
        String subject = "$BROKER.API.REDRIVE." + operation + "." + stream;
        Message response = connection.request(subject, body.getBytes(StandardCharsets.UTF_8), timeout);
        if (response == null || response.isStatusMessage()) {
            throw new JetStreamException(
                    "Request to '" + subject + "' got no response within " + timeout
                            + ": it needs a server that supports redrive, a leader of the stream, and the permission to publish there",
                    0,
                    null);
        }
        JsonValue fields = JsonParser.parse(response.getData());
        JsonValue error = JsonValueUtils.readValue(fields, "error");
        if (error != null) {
            int code = JsonValueUtils.readInteger(error, "err_code", 0);
            throw new JetStreamException(
                    "Request to '" + subject + "' was rejected: " + JsonValueUtils.readString(error, "description")
                            + " (err_code " + code + ")",
                    code,
                    null);
        }
        return statusOf(fields);
    }

    private static RedriveStatus statusOf(JsonValue fields) {
        String reason = JsonValueUtils.readString(fields, "reason", "");
        return new RedriveStatus(
                RedriveStatus.State.valueOf(
                        JsonValueUtils.readString(fields, "state", "").toUpperCase(Locale.ROOT)),
                JsonValueUtils.readLong(fields, "redriven", 0),
                JsonValueUtils.readLong(fields, "skipped", 0),
                JsonValueUtils.readLong(fields, "remaining", 0),
                reason.isEmpty() ? null : reason);
    }
}
