package dev.natsbroker.broker.jwt;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The accounts that may change by requests to the running server. Used by one thread at a time. */
public interface AccountRegistry {
    /** The supported requests, as subject suffixes. */
    List<String> requests();

    /** The JWTs by the public keys of their accounts. */
    SortedMap<String, String> all();

    /** The JWT of one account; empty if there is none. */
    default String tokenOf(String account) {
        return all().getOrDefault(account, "");
    }

    /** The signed requests by which accounts are deleted, by the public keys of these. */
    default SortedMap<String, String> deletions() {
        return Collections.emptySortedMap();
    }

    /** A digest that is equal on servers with the same JWTs: the XOR of the SHA-256 of each. */
    default byte[] digest() {
        try {
            MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
            byte[] sum = new byte[sha256.getDigestLength()];
            for (String token : all().values()) {
                byte[] one = sha256.digest(token.getBytes(StandardCharsets.UTF_8));
                for (int i = 0; i < sum.length; i++) {
                    sum[i] ^= one[i];
                }
            }
            return sum;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK has no SHA-256", e);
        }
    }

    /**
     * Adds or updates an account JWT that has passed {@link ClaimsCheck}. Its signature and issuer are verified again when it is applied.
     *
     * @param account the expected account; null for any
     * @throws IllegalArgumentException if it is not such a JWT, or a later one or a deletion overrides it
     */
    Update update(@Nullable String account, String text);

    /**
     * Deletes the accounts, except those whose JWTs were signed after the request.
     *
     * @return how many it has kept for that reason
     * @throws IllegalArgumentException if that is not allowed, or the server cannot work without them
     */
    int delete(Deletion deletion);

    /**
     * The result of an update.
     *
     * @param account the JWT's account
     * @param result the text reported to operators
     */
    record Update(String account, String result) {}
}
