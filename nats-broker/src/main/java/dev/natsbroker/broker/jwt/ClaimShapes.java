package dev.natsbroker.broker.jwt;

import static dev.natsbroker.broker.jwt.ClaimShape.BOOLEAN;
import static dev.natsbroker.broker.jwt.ClaimShape.NUMBER;
import static dev.natsbroker.broker.jwt.ClaimShape.STRING;
import static dev.natsbroker.broker.jwt.ClaimShape.STRINGS;

import dev.natsbroker.broker.jwt.ClaimShape.Accumulated;
import dev.natsbroker.broker.jwt.ClaimShape.Fields;
import dev.natsbroker.broker.jwt.ClaimShape.ListOf;
import dev.natsbroker.broker.jwt.ClaimShape.MapOf;
import dev.natsbroker.broker.jwt.ClaimShape.Resettable;
import dev.natsbroker.broker.jwt.ClaimShape.Scalar;
import dev.natsbroker.broker.jwt.ClaimShape.StringOr;
import tools.jackson.core.JsonToken;

/** The claims that the server reads, for each kind and version of JWT. A claim that is not listed here is not in a {@link Token}. */
final class ClaimShapes {
    static final Fields HEADER = Fields.NONE.with(STRING, "typ", "alg");

    /** The claims that identify the kind and the version. */
    static final Fields IDENTIFICATION = Fields.NONE
            .with(STRING, "type")
            .with(Fields.NONE.with(STRING, "type").with(NUMBER, "version"), "nats");

    private static final Fields REGISTERED =
            Fields.NONE.with(STRING, "iss", "sub", "aud", "name").with(NUMBER, "iat", "nbf", "exp");

    /** Claims that are inside {@code nats} since version 2, and were beside it before. */
    private static final Fields MOVED = Fields.NONE.with(STRINGS, "tags").with(STRING, "issuer_account");

    private static final ClaimShape ANYTHING = new Scalar("JSON", value -> true);
    private static final ClaimShape SHARED_KIND =
            new Scalar("\"stream\" or \"service\"", value -> value.asString("").matches("(?i)stream|service"));
    private static final ClaimShape POSITION =
            new Scalar("the number of a token", value -> value.isIntegralNumber() && value.canConvertToInt());
    private static final ClaimShape SAMPLING = new Scalar(
            "a percentage or \"headers\"",
            value -> value.isIntegralNumber() || value.asString("").equalsIgnoreCase("headers"));
    private static final ClaimShape REVOCATIONS = new MapOf(NUMBER);
    private static final Fields CONNECTION_LIMITS = Fields.NONE.with(NUMBER, "subs", "data", "payload");

    private static final Fields PERMISSIONS = Fields.NONE
            .with(Fields.NONE.with(STRINGS, "allow", "deny"), "pub", "sub")
            .with(new Resettable(Fields.NONE.with(NUMBER, "max", "ttl")), "resp");

    private static final Fields USER_V1 = PERMISSIONS
            .with(CONNECTION_LIMITS)
            .with(new StringOr(STRINGS, JsonToken.START_ARRAY, "a JSON array or string", value -> true), "src")
            .with(new ListOf(Fields.NONE.with(STRING, "start", "end")), "times")
            .with(STRING, "times_location")
            .with(BOOLEAN, "bearer_token");

    private static final Fields USER =
            USER_V1.with(BOOLEAN, "proxy_required").with(STRINGS, "allowed_connection_types");

    private static final Fields OPERATOR_V1 =
            Fields.NONE.with(STRINGS, "signing_keys").with(STRING, "system_account");

    private static final Fields OPERATOR =
            OPERATOR_V1.with(BOOLEAN, "strict_signing_key_usage").with(STRING, "assert_server_version");

    private static final Fields IMPORT = Fields.NONE
            .with(SHARED_KIND, "type")
            .with(STRING, "account", "subject", "local_subject", "to", "token")
            .with(BOOLEAN, "share", "allow_trace");

    private static final Fields EXPORT = Fields.NONE
            .with(SHARED_KIND, "type")
            .with(STRING, "subject", "response_type")
            .with(BOOLEAN, "token_req", "allow_trace")
            .with(NUMBER, "response_threshold")
            .with(POSITION, "account_token_position")
            .with(new Resettable(Fields.NONE.with(SAMPLING, "sampling").with(STRING, "results")), "service_latency")
            .with(REVOCATIONS, "revocations");

    private static final Fields ACCOUNT_LIMITS = CONNECTION_LIMITS
            .with(NUMBER, "imports", "exports", "conn", "leaf")
            .with(BOOLEAN, "wildcards", "disallow_bearer");

    private static final Fields JETSTREAM_LIMITS = Fields.NONE
            .with(NUMBER, "mem_storage", "disk_storage", "streams", "consumer", "max_ack_pending")
            .with(NUMBER, "mem_max_stream_bytes", "disk_max_stream_bytes")
            .with(BOOLEAN, "max_bytes_required");

    private static final ClaimShape SIGNING_KEY = new StringOr(
            Fields.NONE.with(STRING, "kind", "key").with(USER, "template"),
            JsonToken.START_OBJECT,
            "a public key, or an object of the kind \"user_scope\"",
            scope -> scope.path("kind").asString("").equals("user_scope"));

    private static final Fields DESTINATION =
            Fields.NONE.with(STRING, "subject", "cluster").with(NUMBER, "weight");

    private static final Fields ACCOUNT_V1 = Fields.NONE
            .with(new ListOf(new Resettable(IMPORT)), "imports")
            .with(new ListOf(new Resettable(EXPORT)), "exports")
            .with(ACCOUNT_LIMITS, "limits")
            .with(STRINGS, "signing_keys")
            .with(REVOCATIONS, "revocations");

    private static final Fields ACCOUNT = ACCOUNT_V1
            .with(ACCOUNT_LIMITS.with(JETSTREAM_LIMITS).with(new MapOf(JETSTREAM_LIMITS), "tiered_limits"), "limits")
            .with(new Accumulated(SIGNING_KEY), "signing_keys")
            .with(BOOLEAN, "strict_signing_key_usage")
            .with(PERMISSIONS, "default_permissions")
            .with(new MapOf(new ListOf(DESTINATION)), "mappings")
            .with(Fields.NONE.with(STRINGS, "auth_users", "allowed_accounts").with(STRING, "xkey"), "authorization")
            .with(new Resettable(Fields.NONE.with(STRING, "dest").with(NUMBER, "sampling")), "trace");

    private static final Fields ACTIVATION_V1 =
            Fields.NONE.with(STRING, "subject").with(SHARED_KIND, "type");

    private static final Fields ACTIVATION = Fields.NONE.with(STRING, "subject").with(SHARED_KIND, "kind");

    private static final Fields RESPONSE = Fields.NONE.with(STRING, "jwt", "error");

    private ClaimShapes() {}

    static Fields of(Token.Kind kind, boolean isVersion1) {
        return switch (kind) {
            case OPERATOR -> isVersion1 ? version1(OPERATOR_V1) : version2(OPERATOR);
            case ACCOUNT -> isVersion1 ? version1(ACCOUNT_V1) : version2(ACCOUNT);
            case USER -> isVersion1 ? version1(USER_V1) : version2(USER);
            case ACTIVATION -> isVersion1 ? version1(ACTIVATION_V1) : version2(ACTIVATION);
            case AUTHORIZATION_RESPONSE -> version2(RESPONSE);
            case GENERIC -> REGISTERED.with(new MapOf(ANYTHING), "nats");
        };
    }

    private static Fields version1(Fields nats) {
        return REGISTERED.with(MOVED).with(nats, "nats");
    }

    private static Fields version2(Fields nats) {
        return REGISTERED.with(nats.with(MOVED).with(STRING, "public_key"), "nats");
    }
}
