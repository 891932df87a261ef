package dev.natsbroker.spring.callout;

import dev.natsbroker.spring.callout.AuthRequest.Client;
import dev.natsbroker.spring.callout.AuthRequest.Credentials;
import dev.natsbroker.spring.callout.AuthRequest.Server;
import dev.natsbroker.spring.callout.AuthRequest.Tls;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the claims of a request with a verified signature into an {@link AuthRequest}. */
final class RequestReader {
    private static final String AUDIENCE = "nats-authorization-request";
    private static final String TYPE = "authorization_request";

    /** Tolerated clock skew between server and service; an older request is a replay. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

    private final Clock clock;

    RequestReader(Clock clock) {
        this.clock = clock;
    }

    /**
     * Reads the request.
     *
     * @throws InvalidMessageException if it is not an authorization request, is not from the server that it names, or has long expired
     */
    AuthRequest read(JsonValue claims) {
        JsonValue nats = object(claims, "nats");
        if (!TYPE.equals(text(nats, "type")) || !AUDIENCE.equals(text(claims, "aud"))) {
            throw SignedToken.invalid("it is a token of another kind", null);
        }
        JsonValue server = object(nats, "server_id");
        String id = required(server, "id");
        if (!id.equals(text(claims, "iss"))) {
            throw SignedToken.invalid("it is signed by another server than " + id + ", which it names", null);
        }
        Instant expires = Instant.ofEpochSecond(JsonValueUtils.readLong(claims, "exp", 0));
        if (expires.plus(CLOCK_SKEW_MAX).isBefore(clock.instant())) {
            throw SignedToken.invalid(
                    "it expired at " + expires + "; do the clocks of server and service differ?", null);
        }
        return new AuthRequest(
                server(server, id),
                client(nats),
                credentials(nats),
                tls(nats),
                required(nats, "user_nkey"),
                required(claims, "sub"),
                expires);
    }

    /** The longest that the server may wait for the response. It rounds both times down to seconds, which can hide up to one. */
    static Duration patienceIn(JsonValue claims) {
        long seconds = JsonValueUtils.readLong(claims, "exp", 0) - JsonValueUtils.readLong(claims, "iat", 0);
        return Duration.ofSeconds(Math.clamp(seconds, 0, Integer.MAX_VALUE) + 1L);
    }

    private static Server server(JsonValue server, String id) {
        return new Server(
                id,
                JsonValueUtils.readString(server, "name", ""),
                JsonValueUtils.readString(server, "host", ""),
                text(server, "version"),
                text(server, "cluster"),
                JsonValueUtils.readStringList(server, "tags"));
    }

    private static Client client(JsonValue nats) {
        JsonValue info = object(nats, "client_info");
        JsonValue connect = object(nats, "connect_opts");
        return new Client(
                JsonValueUtils.readString(info, "host", ""),
                JsonValueUtils.readLong(info, "id", 0),
                text(info, "name"),
                text(info, "kind"),
                text(info, "type"),
                text(connect, "lang"),
                text(connect, "version"),
                text(info, "mqtt_id"));
    }

    private static Credentials credentials(JsonValue nats) {
        JsonValue connect = object(nats, "connect_opts");
        return new Credentials(
                text(connect, "user"),
                text(connect, "pass"),
                text(connect, "auth_token"),
                text(connect, "jwt"),
                text(connect, "nkey"),
                text(connect, "sig"),
                text(object(nats, "client_info"), "nonce"));
    }

    private static @Nullable Tls tls(JsonValue nats) {
        JsonValue tls = JsonValueUtils.readValue(nats, "client_tls");
        if (tls == null || tls.map == null) {
            return null;
        }
        List<List<String>> chains = new ArrayList<>();
        for (JsonValue chain : JsonValueUtils.readArray(tls, "verified_chains")) {
            chains.add(JsonValueUtils.listOf(chain, certificate -> certificate.string));
        }
        return new Tls(text(tls, "version"), text(tls, "cipher"), JsonValueUtils.readStringList(tls, "certs"), chains);
    }

    private static JsonValue object(JsonValue from, String name) {
        JsonValue value = JsonValueUtils.readValue(from, name);
        return value == null || value.map == null ? JsonValue.EMPTY_MAP : value;
    }

    private static @Nullable String text(JsonValue from, String name) {
        return JsonValueUtils.readStringEmptyAsNull(from, name);
    }

    private static String required(JsonValue from, String name) {
        String value = text(from, name);
        if (value == null) {
            throw SignedToken.invalid("it has no " + name, null);
        }
        return value;
    }
}
