package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.UserLimits;
import dev.natsbroker.broker.config.AccountLimits;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads the limits of a user. */
final class TokenLimits {
    private TokenLimits() {}

    /**
     * The limits of a user granted by an auth callout: 0 or absent means unlimited, since nats-server does not read them there.
     *
     * @param expires when the user is disconnected, in seconds since 1970; 0 for never
     * @param accountExpires the same for all users of its account
     */
    static UserLimits ofGranted(JsonNode claims, long expires, long accountExpires) {
        UserLimits read = ofPresented(claims, expires, accountExpires);
        return new UserLimits(
                read.maxSubscriptions() == 0 ? AccountLimits.UNLIMITED : read.maxSubscriptions(),
                read.maxPayload() == 0 ? AccountLimits.UNLIMITED : read.maxPayload(),
                read.expiresSeconds(),
                read.endsWithAccount());
    }

    /** The limits of a JWT that the peer has presented: 0 or absent allows nothing, as in nats-server. */
    static UserLimits ofPresented(JsonNode claims, long expires, long accountExpires) {
        long first = end(expires, accountExpires);
        return new UserLimits(limit(claims.path("subs")), limit(claims.path("payload")), first, first != expires);
    }

    /**
     * Whether the claims have any permission or limit, which the user of a scoped signing key must leave to the scope. As in nats-server an
     * empty list counts, and so does -1 for no limit.
     */
    static boolean areGiven(JsonNode claims) {
        return Stream.of("subs", "data", "payload")
                        .anyMatch(name -> claims.path(name).asLong(0) != 0)
                || Stream.of("resp", "src", "times", "allowed_connection_types").anyMatch(claims::has)
                || Stream.of("pub", "sub").anyMatch(name -> !claims.path(name).isEmpty())
                || Stream.of("bearer_token", "proxy_required")
                        .anyMatch(name -> claims.path(name).asBoolean(false))
                || !claims.path("times_location").asString("").isEmpty();
    }

    /** Where the user may connect from; empty for anywhere. Older tools write one comma-separated string. */
    static List<String> networks(JsonNode claims) {
        JsonNode source = claims.path("src");
        return source.isString()
                ? Stream.of(source.asString("").split(","))
                        .map(String::strip)
                        .filter(network -> !network.isEmpty())
                        .toList()
                : TokenPermissions.texts(source);
    }

    /** The earliest of several expiry times, in seconds since 1970; 0 means none. */
    static long end(long... ends) {
        return LongStream.of(ends).filter(seconds -> seconds != 0).min().orElse(0);
    }

    /** A limit of a user or an account. Only -1 means unlimited: other negative numbers allow nothing. */
    static int limit(JsonNode number) {
        long value = number.asLong(0);
        return value == AccountLimits.UNLIMITED
                ? AccountLimits.UNLIMITED
                : (int) Math.max(0, Math.min(value, Integer.MAX_VALUE));
    }
}
