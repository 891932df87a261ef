package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.subject.AccountFunctions;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What {@code /accountz} shows of the JWT of an account.
 *
 * @param claims a missing node for an account without one
 */
record AccountClaims(JsonNode claims) {
    private static final long END_OF_9999 = 253_402_300_799L;

    /** A validation issue of a JWT. */
    record Issue(String description, boolean blocking, boolean timeCheck) {}

    /** @param token one that is in effect, and so well-formed; empty for none */
    static AccountClaims of(String token) {
        return new AccountClaims(
                token.isEmpty()
                        ? MissingNode.getInstance()
                        : inCurrentLayout(GoJson.tree(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]))));
    }

    /** A JWT of version 1 has its type and tags beside {@code nats}, where readers of the pages do not look for them. */
    private static JsonNode inCurrentLayout(JsonNode claims) {
        if (claims instanceof ObjectNode old && !old.path("type").asString("").isEmpty()) {
            ObjectNode nats = old.withObjectProperty("nats");
            Stream.of("tags", "type").filter(old::has).forEach(name -> nats.set(name, old.remove(name)));
            nats.put("version", 1);
        }
        return claims;
    }

    /** The human-readable name of an account: the one in its JWT, if it has one. */
    static String nameOf(String account, BrokerView view) {
        return of(view.accountToken(account)).nameOr(account);
    }

    @Nullable
    Object decoded() {
        return claims.isMissingNode() ? null : claims;
    }

    String issuer() {
        return claims.path("iss").asString("");
    }

    String nameOr(String key) {
        String name = claims.path("name").asString("");
        return name.isEmpty() ? key : name;
    }

    List<String> tags() {
        return claims.at("/nats/tags")
                .valueStream()
                .map(tag -> tag.asString(""))
                .toList();
    }

    boolean isExpiredAt(Instant now) {
        long expires = claims.path("exp").asLong(0);
        return expires != 0 && now.getEpochSecond() >= expires;
    }

    /** Only the validity period can be wrong: a JWT with other faults never takes effect. */
    List<Issue> issuesAt(Instant now) {
        if (isExpiredAt(now)) {
            return List.of(new Issue("claim is expired", false, true));
        }
        return now.getEpochSecond() < claims.path("nbf").asLong(0)
                ? List.of(new Issue("claim is not yet valid", false, true))
                : List.of();
    }

    Map<String, Instant> revokedUsers() {
        return times(claims.at("/nats/revocations"));
    }

    boolean requiresActivation(String type, String subject) {
        return export(type, subject).path("token_req").asBoolean(false);
    }

    Map<String, Instant> revokedActivations(String type, String subject) {
        return times(export(type, subject).path("revocations"));
    }

    /** The claims about an export; a missing node if there are none. */
    private JsonNode export(String type, String subject) {
        AccountFunctions functions = AccountFunctions.of(claims.path("sub").asString(""));
        return claims.at("/nats/exports")
                .valueStream()
                .filter(export -> export.path("type").asString("").equals(type)
                        && functions
                                .resolve(export.path("subject").asString(""))
                                .equals(subject))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** Revocations by public key, within the years that RFC 3339 can write. */
    private static Map<String, Instant> times(JsonNode revocations) {
        Map<String, Instant> times = new TreeMap<>();
        revocations.forEachEntry((key, seconds) ->
                times.put(key, Instant.ofEpochSecond(Math.max(0, Math.min(seconds.asLong(0), END_OF_9999)))));
        return times;
    }
}
