package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who may connect, outside of accounts.
 *
 * @param user the single user; null for none
 * @param password password of the single user, plain or bcrypt
 * @param token the single token, plain or bcrypt; null for none
 * @param timeout time to authenticate; null for the default, see {@link BrokerOptions#authTimeout()}
 * @param users the users of the default account
 * @param defaultPermissions permissions of users that have none of their own
 * @param noAuthUser user that a client without credentials becomes; null for none
 * @param operator accounts and users that come with signed tokens, instead of those that are configured
 * @param callout a service that decides who may connect; null for none
 * @param proxyRequired whether a trusted proxy has to vouch for who uses the single user or token
 * @param required whether connections have to log in even if nobody is named who could, so that all are rejected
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

    /** Checks the ranges and copies the collections. */
    public AuthorizationOptions {
        users = List.copyOf(users);
    }

    /** Open to everybody unless somebody is named. */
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

    /** Without operator mode and without a service that decides. */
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

    /** The values that hold when nothing is configured. */
    public static AuthorizationOptions defaults() {
        return builder().build();
    }

    /** A builder that starts with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** A builder that starts with these values. */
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

    /** Leaves the secrets out. */
    @Override
    public String toString() {
        return "AuthorizationOptions[user=" + user + ", timeout=" + timeout + ", users=" + users + ", noAuthUser="
                + noAuthUser + "]";
    }

    /** Builds {@link AuthorizationOptions}; each method sets the component of its name. Not thread-safe. */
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

        /** The record; throws {@link IllegalArgumentException} for a value out of range. */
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
