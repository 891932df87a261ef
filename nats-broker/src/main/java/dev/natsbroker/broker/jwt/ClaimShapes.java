package dev.natsbroker.broker.jwt;

import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Checks the JSON types of the claims that the server reads: one of the wrong type would read as missing, which often allows everything. */
final class ClaimShapes {
    /** What a claim has to be, unless it is missing or null. */
    private enum Shape {
        OBJECT("a JSON object", JsonNode::isObject),
        ARRAY("a JSON array", JsonNode::isArray),
        STRING("a JSON string", JsonNode::isString),
        BOOLEAN("a JSON boolean", JsonNode::isBoolean),
        NUMBER("a whole JSON number of at most 64 bits", value -> value.isIntegralNumber() && value.canConvertToLong()),
        POSITION("the number of a token", value -> value.isIntegralNumber() && value.canConvertToInt()),
        NETWORKS("a JSON array or string", value -> value.isArray() || value.isString()),
        SHARED_KIND("\"stream\" or \"service\"", value -> value.asString("").matches("(?i)stream|service")),
        SIGNING_KEY(
                "a public key, or an object of the kind \"user_scope\"",
                value -> value.isString() || value.path("kind").asString("").equals("user_scope"));

        private final String description;

        @SuppressWarnings("ImmutableEnumChecker") // none of them has a state
        private final Predicate<JsonNode> fits;

        Shape(String description, Predicate<JsonNode> fits) {
            this.description = description;
            this.fits = fits;
        }
    }

    private ClaimShapes() {}

    /** @throws InvalidTokenException if one of a token's claims has the wrong type */
    static void require(JsonNode claims) {
        require(claims, Shape.NUMBER, "iat", "nbf", "exp");
        require(claims, Shape.STRING, "aud", "name");
        JsonNode nats = claims.path("nats");
        requireArrays(nats, Shape.STRING, "tags");
        require(nats, Shape.STRING, "issuer_account");
        requireOfOperator(nats);
        requireOfAccount(nats);
        requireOfUser(nats);
        require(nats, Shape.STRING, "subject", "kind"); // of an activation
        require(nats, Shape.STRING, "error", "jwt"); // of the answer of a service
    }

    private static void requireOfOperator(JsonNode operator) {
        require(operator, Shape.BOOLEAN, "strict_signing_key_usage");
        require(operator, Shape.STRING, "system_account");
    }

    private static void requireOfAccount(JsonNode account) {
        require(account, Shape.OBJECT, "limits", "default_permissions", "authorization", "mappings", "trace");
        requireOfLimits(account.path("limits"));
        requireOfUser(account.path("default_permissions"));
        requireArrays(account.path("authorization"), Shape.STRING, "auth_users", "allowed_accounts");
        require(account.path("authorization"), Shape.STRING, "xkey");
        requireMembers(account, Shape.ARRAY, "mappings");
        requireRevocations(account);
        requireArrays(account, Shape.OBJECT, "imports", "exports");
        account.path("imports").forEach(ClaimShapes::requireOfImport);
        account.path("exports").forEach(ClaimShapes::requireOfExport);
        requireArrays(account, Shape.SIGNING_KEY, "signing_keys");
        for (JsonNode key : account.path("signing_keys")) {
            require(key, Shape.STRING, "key");
            require(key, Shape.OBJECT, "template");
            requireOfUser(key.path("template"));
        }
    }

    private static void requireOfImport(JsonNode imported) {
        require(imported, Shape.SHARED_KIND, "type");
        require(imported, Shape.STRING, "account", "subject", "local_subject", "to", "token");
        require(imported, Shape.BOOLEAN, "share", "allow_trace");
    }

    private static void requireOfExport(JsonNode export) {
        require(export, Shape.SHARED_KIND, "type");
        require(export, Shape.STRING, "subject", "response_type");
        require(export, Shape.BOOLEAN, "token_req", "allow_trace");
        require(export, Shape.NUMBER, "response_threshold");
        require(export, Shape.POSITION, "account_token_position");
        require(export, Shape.OBJECT, "service_latency");
        requireRevocations(export);
    }

    private static void requireRevocations(JsonNode parent) {
        require(parent, Shape.OBJECT, "revocations");
        requireMembers(parent, Shape.NUMBER, "revocations");
    }

    private static void requireOfLimits(JsonNode limits) {
        require(limits, Shape.NUMBER, "subs", "data", "payload", "imports", "exports", "conn", "leaf");
        require(limits, Shape.NUMBER, "mem_storage", "disk_storage", "streams", "consumer", "max_ack_pending");
        require(limits, Shape.NUMBER, "mem_max_stream_bytes", "disk_max_stream_bytes");
        require(limits, Shape.BOOLEAN, "wildcards", "disallow_bearer", "max_bytes_required");
        require(limits, Shape.OBJECT, "tiered_limits");
        requireMembers(limits, Shape.OBJECT, "tiered_limits");
        limits.path("tiered_limits").forEach(ClaimShapes::requireOfLimits);
    }

    private static void requireOfUser(JsonNode user) {
        require(user, Shape.NUMBER, "subs", "data", "payload");
        require(user, Shape.BOOLEAN, "bearer_token", "proxy_required");
        require(user, Shape.OBJECT, "pub", "sub", "resp");
        requireArrays(user.path("pub"), Shape.STRING, "allow", "deny");
        requireArrays(user.path("sub"), Shape.STRING, "allow", "deny");
        require(user.path("resp"), Shape.NUMBER, "max", "ttl");
        requireArrays(user, Shape.STRING, "allowed_connection_types");
        requireArrays(user, Shape.OBJECT, "times");
        require(user, Shape.STRING, "times_location");
        require(user, Shape.NETWORKS, "src");
        requireMembers(user, Shape.STRING, "src");
    }

    private static void require(JsonNode parent, Shape shape, String... names) {
        for (String name : names) {
            requireShape(parent.path(name), shape, "the claim ", name);
        }
    }

    private static void requireArrays(JsonNode parent, Shape ofMembers, String... names) {
        require(parent, Shape.ARRAY, names);
        requireMembers(parent, ofMembers, names);
    }

    private static void requireMembers(JsonNode parent, Shape shape, String... names) {
        for (String name : names) {
            parent.path(name).forEach(member -> requireShape(member, shape, "each member of the claim ", name));
        }
    }

    private static void requireShape(JsonNode value, Shape shape, String what, String name) {
        if (!value.isMissingNode() && !value.isNull() && !shape.fits.test(value)) {
            throw new InvalidTokenException(what + name + " has to be " + shape.description);
        }
    }
}
