package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorKeys;
import dev.natsbroker.broker.config.SigningAlgorithms;
import java.util.List;

/** Enforces {@code allowed_algorithms}. All keys are Ed25519 keys, so the list can exclude only the JWTs of version 1. */
record AllowedAlgorithms(boolean allowsVersion1) {
    static final String REFUSAL = "it is a JWT of version 1, whose algorithm ed25519 is not in allowed_algorithms:"
            + " issue it again as version 2, or add that algorithm";

    static AllowedAlgorithms of(BrokerOptions options) {
        List<String> names = SigningAlgorithms.allowedBy(options.get(OperatorKeys.ALLOWED_ALGORITHMS));
        return new AllowedAlgorithms(names.isEmpty() || names.contains(SigningAlgorithms.ED25519));
    }

    boolean allows(Token token) {
        return allowsVersion1 || !token.isOfVersion1();
    }

    /** The same for a user JWT that was verified earlier. */
    boolean allowsUser(String text) {
        return allowsVersion1 || allows(Token.readAgain(text, Token.Kind.USER));
    }

    /** @throws InvalidTokenException if its algorithm is not allowed */
    Token require(Token token) {
        if (!allows(token)) {
            throw new InvalidTokenException(REFUSAL);
        }
        return token;
    }
}
