package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.stream.Stream;

/** The tags {@code broker.<name>:<value>} of a JWT, which carry options that JWTs have no claims for. Of several rates, the lowest applies. */
final class BrokerTags {
    private static final String PREFIX = "broker.";
    private static final String MSGS = "broker.msgs_per_second:";
    private static final String BYTES = "broker.bytes_per_second:";
    private static final String USER_MSGS = "broker.user_msgs_per_second:";
    private static final String USER_BYTES = "broker.user_bytes_per_second:";
    private static final String VERIFIED_SENDER = "broker.verified_sender:";

    private final List<String> tags;

    private BrokerTags(Token token, List<String> allowed) {
        tags = TokenPermissions.texts(token.nats().path("tags")).stream()
                .filter(tag -> tag.regionMatches(true, 0, PREFIX, 0, PREFIX.length()))
                .toList();
        for (String tag : tags) {
            if (allowed.stream().noneMatch(tag::startsWith)) {
                throw new IllegalArgumentException(
                        "the tag " + Subjects.quote(tag) + " is unknown; use one of " + allowed);
            }
            if (!tag.startsWith(VERIFIED_SENDER) && !tag.matches("[^:]+:[1-9][0-9]{0,17}")) {
                throw new IllegalArgumentException(
                        "the tag " + Subjects.quote(tag) + " has no valid rate; use a positive decimal number");
            }
        }
    }

    /** @throws IllegalArgumentException if a tag is unknown or malformed */
    static BrokerTags ofAccount(Token account) {
        return new BrokerTags(account, List.of(MSGS, BYTES, USER_MSGS, USER_BYTES, VERIFIED_SENDER));
    }

    /** @throws InvalidTokenException if a tag is unknown or malformed */
    static BrokerTags ofUser(Token user) {
        try {
            return new BrokerTags(user, List.of(MSGS, BYTES));
        } catch (IllegalArgumentException e) {
            throw new InvalidTokenException(String.valueOf(e.getMessage()));
        }
    }

    PublishRate rate() {
        return new PublishRate(lowest(values(MSGS)), lowest(values(BYTES)));
    }

    /** A user's rate under its account's limit for each user, which binds even the holder of a signing key. */
    PublishRate rateWithin(BrokerTags account) {
        return new PublishRate(
                lowest(Stream.concat(values(MSGS), account.values(USER_MSGS))),
                lowest(Stream.concat(values(BYTES), account.values(USER_BYTES))));
    }

    List<String> verifiedSender() {
        return values(VERIFIED_SENDER).toList();
    }

    private Stream<String> values(String name) {
        return tags.stream().filter(tag -> tag.startsWith(name)).map(tag -> tag.substring(name.length()));
    }

    private static long lowest(Stream<String> rates) {
        return rates.mapToLong(Long::parseLong).min().orElse(PublishRate.UNLIMITED);
    }
}
