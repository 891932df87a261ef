package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authentication and authorization settings outside of {@code accounts}.
 *
 * @param user the single user; null for none
 * @param password password of the single user, plain or bcrypt
 * @param token the single token, plain or bcrypt; null for none
 * @param timeout authentication timeout; null for the default, see {@link BrokerOptions#authTimeout()}
 * @param users the users of the default account
 * @param defaultPermissions permissions of users that have none of their own
 * @param noAuthUser user that clients without credentials authenticate as; null for none
 * @param operator operator mode, in which accounts and users are defined by signed JWTs instead of the configuration
 * @param callout the auth callout service; null for none
 * @param proxyRequired whether the single user or token must connect through a trusted proxy
 * @param required whether authentication is required even if no credentials are configured, in which case all connections are rejected
 */
public record AuthorizationOptions(
        @Nullable String user,
        @Nullable String password,
        @Nullable String token,
        @Nullable Duration timeout,
        List<UserOptions> users,
        @Nullable PermissionOptions defaultPermissions,
        @Nullable String noAuthUser,
        OperatorOptions operator,
        @Nullable CalloutOptions callout,
        boolean proxyRequired,
        boolean required) {

    /** Validates the ranges and copies the collections. */
    public AuthorizationOptions {
        users = List.copyOf(users);
    }

    /** Returns the default options. */
    public static AuthorizationOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .user(user)
                .password(password)
                .token(token)
                .timeout(timeout)
                .users(users)
                .defaultPermissions(defaultPermissions)
                .noAuthUser(noAuthUser)
                .operator(operator)
                .callout(callout)
                .proxyRequired(proxyRequired)
                .required(required);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "AuthorizationOptions[user=" + user + ", timeout=" + timeout + ", users=" + users + ", noAuthUser="
                + noAuthUser + "]";
    }

    /** Builds {@link AuthorizationOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder user(@Nullable String user) {
            return with(AuthorizationKeys.USER, user);
        }

        public Builder password(@Nullable String password) {
            return with(AuthorizationKeys.PASSWORD, password);
        }

        public Builder token(@Nullable String token) {
            return with(AuthorizationKeys.TOKEN, token);
        }

        public Builder timeout(@Nullable Duration timeout) {
            return with(AuthorizationKeys.TIMEOUT, timeout);
        }

        public Builder users(List<UserOptions> users) {
            return with(AuthorizationKeys.USERS, users);
        }

        public Builder defaultPermissions(@Nullable PermissionOptions defaultPermissions) {
            return with(AuthorizationKeys.DEFAULT_PERMISSIONS, defaultPermissions);
        }

        public Builder noAuthUser(@Nullable String noAuthUser) {
            return with(AuthorizationKeys.NO_AUTH_USER, noAuthUser);
        }

        public Builder operator(OperatorOptions operator) {
            OperatorKeys.set(values, operator);
            return this;
        }

        public Builder callout(@Nullable CalloutOptions callout) {
            return with(AuthorizationKeys.CALLOUT, callout);
        }

        public Builder proxyRequired(boolean proxyRequired) {
            return with(AuthorizationKeys.PROXY_REQUIRED, proxyRequired);
        }

        public Builder required(boolean required) {
            return with(AuthorizationKeys.REQUIRED, required);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public AuthorizationOptions build() {
            return new AuthorizationOptions(
                    get(AuthorizationKeys.USER),
                    get(AuthorizationKeys.PASSWORD),
                    get(AuthorizationKeys.TOKEN),
                    get(AuthorizationKeys.TIMEOUT),
                    get(AuthorizationKeys.USERS),
                    get(AuthorizationKeys.DEFAULT_PERMISSIONS),
                    get(AuthorizationKeys.NO_AUTH_USER),
                    OperatorKeys.get(values),
                    get(AuthorizationKeys.CALLOUT),
                    get(AuthorizationKeys.PROXY_REQUIRED),
                    get(AuthorizationKeys.REQUIRED));
        }
    }
}
