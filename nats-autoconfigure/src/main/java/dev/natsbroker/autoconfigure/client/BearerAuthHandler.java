package dev.natsbroker.autoconfigure.client;

import io.nats.client.AuthHandler;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import io.nats.client.support.JwtUtils;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authenticates with a bearer JWT, which needs no NKey seed. Thread-safe. */
final class BearerAuthHandler implements AuthHandler {
    private final Supplier<char[]> jwt;

    BearerAuthHandler(Supplier<char[]> jwt) {
        this.jwt = jwt;
    }

    /** Whether the account issued this JWT as a bearer token. */
    static boolean isBearerToken(String jwt) {
        try {
            JsonValue claims = JsonParser.parse(JwtUtils.getClaimBody(jwt.trim()));
            JsonValue nats = JsonValueUtils.readValue(claims, "nats");
            return nats != null && JsonValueUtils.readBoolean(nats, "bearer_token");
        } catch (JsonParseException | RuntimeException e) {
            return false;
        }
    }

    @Override
    public byte @Nullable [] sign(byte[] nonce) {
        return null;
    }

    @Override
    public char @Nullable [] getID() {
        return null;
    }

    @Override
    public char[] getJWT() {
        return jwt.get();
    }
}
