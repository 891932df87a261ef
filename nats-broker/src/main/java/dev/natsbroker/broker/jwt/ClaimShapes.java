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
        requireOfUser(nats);
        requireOfUser(nats.path("default_permissions"));
        for (JsonNode key : nats.path("signing_keys")) {
            require(key, JsonNodeType.OBJECT, "template");
            requireOfUser(key.path("template"));
        }
    }

    private static void requireOfUser(JsonNode user) {
        require(user, JsonNodeType.OBJECT, "pub", "sub", "resp");
        require(user, JsonNodeType.ARRAY, "times", "allowed_connection_types");
        require(user.path("pub"), JsonNodeType.ARRAY, "allow", "deny");
        require(user.path("sub"), JsonNodeType.ARRAY, "allow", "deny");
    }

    private static void require(JsonNode parent, JsonNodeType type, String... names) {
        for (String name : names) {
            if (parent.hasNonNull(name) && parent.path(name).getNodeType() != type) {
                throw new InvalidTokenException(
                        "the claim " + name + " has to be a JSON " + type.name().toLowerCase(Locale.ROOT));
            }
        }
    }
}
