package dev.natsbroker.broker.jwt;

import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeType;

/** Checks the JSON types of the claims that restrict somebody: one of the wrong type would read as missing, and so allow everything. */
final class ClaimShapes {
    private ClaimShapes() {}

    /** @throws InvalidTokenException if one of a token's claims has the wrong type */
    static void require(JsonNode claims) {
        require(claims, JsonNodeType.NUMBER, "iat", "nbf", "exp");
        JsonNode nats = claims.path("nats");
        require(nats, JsonNodeType.OBJECT, "limits", "revocations", "default_permissions", "authorization");
        require(nats, JsonNodeType.ARRAY, "signing_keys", "imports", "exports");
        require(nats.path("authorization"), JsonNodeType.ARRAY, "auth_users");
        requireOfLimits(nats.path("limits"));
        requireMembers(nats, JsonNodeType.NUMBER, "revocations");
        requireMembers(nats, JsonNodeType.OBJECT, "imports", "exports");
        nats.path("exports").forEach(ClaimShapes::requireOfExport);
        requireOfUser(nats);
        requireOfUser(nats.path("default_permissions"));
        for (JsonNode key : nats.path("signing_keys")) {
            require(key, JsonNodeType.OBJECT, "template");
            requireOfUser(key.path("template"));
        }
    }

    private static void requireOfExport(JsonNode export) {
        require(export, JsonNodeType.BOOLEAN, "token_req");
        require(export, JsonNodeType.NUMBER, "account_token_position");
        require(export, JsonNodeType.OBJECT, "revocations");
        requireMembers(export, JsonNodeType.NUMBER, "revocations");
    }

    private static void requireOfLimits(JsonNode limits) {
        require(limits, JsonNodeType.NUMBER, "subs", "data", "payload", "imports", "exports", "conn", "leaf");
        require(limits, JsonNodeType.NUMBER, "mem_storage", "disk_storage", "streams", "consumer", "max_ack_pending");
        require(limits, JsonNodeType.NUMBER, "mem_max_stream_bytes", "disk_max_stream_bytes");
        require(limits, JsonNodeType.BOOLEAN, "wildcards", "disallow_bearer", "max_bytes_required");
        require(limits, JsonNodeType.OBJECT, "tiered_limits");
        requireMembers(limits, JsonNodeType.OBJECT, "tiered_limits");
        limits.path("tiered_limits").forEach(ClaimShapes::requireOfLimits);
    }

    private static void requireOfUser(JsonNode user) {
        require(user, JsonNodeType.NUMBER, "subs", "data", "payload");
        require(user, JsonNodeType.OBJECT, "pub", "sub", "resp");
        require(user, JsonNodeType.ARRAY, "times", "allowed_connection_types");
        require(user.path("pub"), JsonNodeType.ARRAY, "allow", "deny");
        require(user.path("sub"), JsonNodeType.ARRAY, "allow", "deny");
    }

    private static void require(JsonNode parent, JsonNodeType type, String... names) {
        for (String name : names) {
            requireType(parent.path(name), type, "the claim " + name);
        }
    }

    private static void requireMembers(JsonNode parent, JsonNodeType type, String... names) {
        for (String name : names) {
            parent.path(name).forEach(member -> requireType(member, type, "each member of the claim " + name));
        }
    }

    private static void requireType(JsonNode value, JsonNodeType type, String what) {
        if (!value.isMissingNode() && !value.isNull() && value.getNodeType() != type) {
            throw new InvalidTokenException(
                    what + " has to be a JSON " + type.name().toLowerCase(Locale.ROOT));
        }
    }
}
