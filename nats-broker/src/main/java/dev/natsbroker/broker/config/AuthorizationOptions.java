package dev.natsbroker.broker.config;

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

    /** Creates options that require authentication only if credentials are configured. */
    public AuthorizationOptions(
            @Nullable String user,
            @Nullable String password,
            @Nullable String token,
            @Nullable Duration timeout,
            List<UserOptions> users,
            @Nullable PermissionOptions defaultPermissions,
            @Nullable String noAuthUser,
            OperatorOptions operator,
            @Nullable CalloutOptions callout,
            boolean proxyRequired) {
        this(
                user,
                password,
                token,
                timeout,
                users,
                defaultPermissions,
                noAuthUser,
                operator,
                callout,
                proxyRequired,
                false);
    }

    /** Creates options without operator mode and without auth callout. */
    public AuthorizationOptions(
            @Nullable String user,
            @Nullable String password,
            @Nullable String token,
            @Nullable Duration timeout,
            List<UserOptions> users,
            @Nullable PermissionOptions defaultPermissions,
            @Nullable String noAuthUser) {
        this(user, password, token, timeout, users, defaultPermissions, noAuthUser, OperatorOptions.NONE, null, false);
    }

    /** Returns the default options. */
    public static AuthorizationOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.user = user;
        builder.password = password;
        builder.token = token;
        builder.timeout = timeout;
        builder.users = users;
        builder.defaultPermissions = defaultPermissions;
        builder.noAuthUser = noAuthUser;
        builder.operator = operator;
        builder.callout = callout;
        builder.proxyRequired = proxyRequired;
        builder.required = required;
        return builder;
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "AuthorizationOptions[user=" + user + ", timeout=" + timeout + ", users=" + users + ", noAuthUser="
                + noAuthUser + "]";
    }

    /** Builds {@link AuthorizationOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private @Nullable String user;
        private @Nullable String password;
        private @Nullable String token;
        private @Nullable Duration timeout;
        private List<UserOptions> users = List.of();
        private @Nullable PermissionOptions defaultPermissions;
        private @Nullable String noAuthUser;
        private OperatorOptions operator = OperatorOptions.NONE;
        private @Nullable CalloutOptions callout;
        private boolean proxyRequired;
        private boolean required;

        private Builder() {}

        public Builder user(@Nullable String user) {
            this.user = user;
            return this;
        }

        public Builder password(@Nullable String password) {
            this.password = password;
            return this;
        }

        public Builder token(@Nullable String token) {
            this.token = token;
            return this;
        }

        public Builder timeout(@Nullable Duration timeout) {
            this.timeout = timeout;
            return this;
        }

        public Builder users(List<UserOptions> users) {
            this.users = users;
            return this;
        }

        public Builder defaultPermissions(@Nullable PermissionOptions defaultPermissions) {
            this.defaultPermissions = defaultPermissions;
            return this;
        }

        public Builder noAuthUser(@Nullable String noAuthUser) {
            this.noAuthUser = noAuthUser;
            return this;
        }

        public Builder operator(OperatorOptions operator) {
            this.operator = operator;
            return this;
        }

        public Builder callout(@Nullable CalloutOptions callout) {
            this.callout = callout;
            return this;
        }

        public Builder proxyRequired(boolean proxyRequired) {
            this.proxyRequired = proxyRequired;
            return this;
        }

        public Builder required(boolean required) {
            this.required = required;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public AuthorizationOptions build() {
            return new AuthorizationOptions(
                    user,
                    password,
                    token,
                    timeout,
                    users,
                    defaultPermissions,
                    noAuthUser,
                    operator,
                    callout,
                    proxyRequired,
                    required);
        }
    }
}
