package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.SigningAlgorithms;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.text.PostQuantumKeys;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The claims of a JWT of either version, in the form of version 2 and with their names in lower case.
 *
 * @param json the claims
 * @param signsHeader whether the signature covers the header too, as it does since version 2
 * @param isOfVersion1 whether the header or the claims say so; the header alone proves nothing, because version 1 does not sign it
 */
record Claims(JsonNode json, boolean signsHeader, boolean isOfVersion1) {
    private static final String ALGORITHM_V1 = SigningAlgorithms.ED25519;
    private static final String ALGORITHM = SigningAlgorithms.ED25519_NKEY;
    private static final int VERSION = 2;
    private static final int NO_LIMIT = -1;

    /**
     * Reads the first two parts of a JWT.
     *
     * @throws InvalidTokenException if they are not those of such a JWT
     */
    static Claims read(String header, String payload, Token.Kind kind) {
        String algorithm = algorithmOf(header);
        JsonNode identification = parse(payload, ClaimShapes.IDENTIFICATION);
        String typeV1 = identification.path("type").asString("");
        String type = typeV1.isEmpty() ? identification.at("/nats/type").asString("") : typeV1;
        kind.requireType(type);
        long version = typeV1.isEmpty() ? identification.at("/nats/version").asLong(0) : 1;
        if (kind != Token.Kind.GENERIC && (version < 1 || version > VERSION)) {
            throw new InvalidTokenException("the JWT has version " + version + "; issue one of version 1 or 2");
        }
        ObjectNode claims = parse(payload, ClaimShapes.of(kind, version == 1));
        ObjectNode nats = claims.withObjectProperty("nats");
        // Such a public_key replaces the subject's own key, which must then no longer be trusted.
        if (PostQuantumKeys.isKey(claims.path("sub").asString(""))
                || PostQuantumKeys.isKey(nats.path("public_key").asString(""))) {
            throw new InvalidTokenException(PostQuantumKeys.REFUSAL);
        }
        if (version == 1) {
            migrate(claims, nats, kind);
        }
        if (kind == Token.Kind.ACCOUNT) {
            completeScopes(nats);
        }
        nats.put("type", type);
        // Only a generic JWT need not name its version.
        boolean signsHeader = kind == Token.Kind.GENERIC ? !algorithm.equals(ALGORITHM_V1) : version == VERSION;
        return new Claims(claims, signsHeader, !signsHeader || algorithm.equals(ALGORITHM_V1));
    }

    private static String algorithmOf(String header) {
        JsonNode json = parse(header, ClaimShapes.HEADER);
        String algorithm = json.path("alg").asString("").toLowerCase(Locale.ROOT);
        if (algorithm.startsWith("ml-dsa-")) {
            throw new InvalidTokenException(PostQuantumKeys.REFUSAL);
        }
        if (!algorithm.equals(ALGORITHM) && !algorithm.equals(ALGORITHM_V1)) {
            throw new InvalidTokenException("the algorithm is not " + ALGORITHM + " or " + ALGORITHM_V1);
        }
        if (!json.path("typ").asString("").equalsIgnoreCase("JWT")) {
            throw new InvalidTokenException("the typ of the header is not JWT");
        }
        return algorithm;
    }

    private static ObjectNode parse(String part, ClaimShape shape) {
        try (JsonParser json = GoJson.parser(Base64.getUrlDecoder().decode(part))) {
            if (json.nextToken() == JsonToken.START_OBJECT
                    && shape.read(json, MissingNode.getInstance(), "a part") instanceof ObjectNode object
                    && json.nextToken() == null) {
                return object;
            }
        } catch (IllegalArgumentException | JacksonException e) {
            // reported below, like any value that is not an object
        }
        throw new InvalidTokenException("a part is not a JSON object in base64");
    }

    private static void migrate(ObjectNode claims, ObjectNode nats, Token.Kind kind) {
        for (String moved : List.of("tags", "issuer_account")) {
            if (claims.has(moved)) {
                nats.set(moved, claims.remove(moved));
            }
        }
        if (kind == Token.Kind.USER) {
            unlimitedIfMissing(nats);
        } else if (kind == Token.Kind.ACTIVATION && nats.has("type")) {
            nats.set("kind", nats.remove("type"));
        }
    }

    /** A scope without a template is still a scope: its users may not choose their own permissions. */
    private static void completeScopes(ObjectNode account) {
        for (JsonNode key : account.path("signing_keys")) {
            if (key instanceof ObjectNode scope) {
                unlimitedIfMissing(scope.withObjectProperty("template"));
            }
        }
    }

    /** Everywhere else a limit that is missing is 0. */
    private static void unlimitedIfMissing(ObjectNode user) {
        for (String limit : List.of("subs", "data", "payload")) {
            if (!user.has(limit)) {
                user.put(limit, NO_LIMIT);
            }
        }
    }
}
