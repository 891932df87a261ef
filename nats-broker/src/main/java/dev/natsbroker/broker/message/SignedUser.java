package dev.natsbroker.broker.message;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the token of a user says about it, for those who watch the server or serve the user.
 *
 * @param jwt the token; null for that of a bearer, with which every reader could log in
 * @param issuerKey the key that has signed it
 * @param name the user's name for people
 * @param accountName the account's name for people; its key if it has none
 * @param tags the user's tags
 */
public record SignedUser(@Nullable String jwt, String issuerKey, String name, String accountName, List<String> tags) {}
