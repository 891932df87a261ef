package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.UserLimits;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads the limits of a user. */
final class TokenLimits {
    private TokenLimits() {}

    /**
     * @param expires when the user has to leave, in seconds since 1970; 0 for never
     * @param accountExpires the same for all users of its account
     */
    static UserLimits of(JsonNode claims, long expires, long accountExpires) {
        long first = end(expires, accountExpires);
        return new UserLimits(limit(claims.path("subs")), limit(claims.path("payload")), first, first != expires);
    }

    /** Whether the claims limit a user in any way beside its permissions. */
    static boolean areGiven(JsonNode claims) {
        return Stream.of("subs", "data", "payload")
                        .anyMatch(name -> claims.path(name).asLong(0) > 0)
                || !claims.path("times").isEmpty()
                || !claims.path("allowed_connection_types").isEmpty()
                || TokenUsers.needsProxy(claims)
                || !networks(claims).isEmpty();
    }

    /** Where the user may connect from; empty for anywhere. Older tools write one text with commas. */
    static List<String> networks(JsonNode claims) {
        JsonNode source = claims.path("src");
        return source.isString()
                ? Stream.of(source.asString("").split(","))
                        .map(String::strip)
                        .filter(network -> !network.isEmpty())
                        .toList()
                : TokenPermissions.texts(source);
    }

    /** The first of several ends, in seconds since 1970; 0 stands for none. */
    static long end(long... ends) {
        return LongStream.of(ends).filter(seconds -> seconds != 0).min().orElse(0);
    }

    private static int limit(JsonNode number) {
        int value = number.asInt(0);
        return value <= 0 ? -1 : value;
    }
}
