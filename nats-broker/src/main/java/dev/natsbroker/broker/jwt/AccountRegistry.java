package dev.natsbroker.broker.jwt;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The accounts that may change by requests to the running server. Used by one thread at a time. */
public interface AccountRegistry {
    /** The requests that it can follow, as their subjects end. */
    List<String> requests();

    /** The tokens by the public keys of their accounts. */
    SortedMap<String, String> all();

    /** The token of one account; empty if there is none. */
    default String tokenOf(String account) {
        return all().getOrDefault(account, "");
    }

    /** What servers with the same tokens have in common: the XOR of the SHA-256 of each. */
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
     * Takes the token of an account. Who has signed it is asked when somebody logs in to the account, if not here.
     *
     * @param account the account that it has to be about; null for any
     * @throws IllegalArgumentException if it is no such token
     */
    Update update(@Nullable String account, String text);

    /**
     * Deletes those of these accounts that are there.
     *
     * @throws IllegalArgumentException if that is not allowed, or the server cannot work without them
     */
    void delete(List<String> accounts);

    /**
     * What has become of a token.
     *
     * @param account the account that it is about
     * @param result the text reported to operators
     */
    record Update(String account, String result) {}
}
