package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * The credentials with which servers authenticate to each other.
 *
 * @param user the user name
 * @param password the password, which may be a bcrypt hash on the verifying server; null for none
 */
public record ServerLogin(String user, @Nullable String password) {
    static @Nullable ServerLogin ofOrNull(@Nullable String user, @Nullable String password) {
        return user == null ? null : new ServerLogin(user, password);
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "ServerLogin[user=" + user + "]";
    }
}
