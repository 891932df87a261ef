package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Rejects a listener that requires no authentication although one of its credential properties is set, typically to a placeholder that
 * resolves to an empty string. An empty property next to other credentials counts as unset, so this checks the final options.
 */
final class EmptyLogins {
    private final Binder binder;

    EmptyLogins(Binder binder) {
        this.binder = binder;
    }

    /** @throws IllegalArgumentException if such a listener requires no authentication */
    void check(BrokerOptions options) {
        if (!hasLogin(options.authorization()) && options.allUsers().findAny().isEmpty()) {
            checkClientPorts(options);
        }
        if (options.cluster().enabled()
                && options.cluster().login() == null
                && !verifies(options.cluster().tls())) {
            requireUnset("cluster.user", "cluster.password");
        }
        if (options.gateway().enabled()
                && options.gateway().login() == null
                && !verifies(options.gateway().tls())) {
            requireUnset("gateway.user", "gateway.password");
        }
    }

    /** Checks the listeners that fall back to the client credentials, when there are none. */
    private void checkClientPorts(BrokerOptions options) {
        if (!verifies(options.tls()) || options.allowNonTls()) {
            requireUnset(
                    "authorization",
                    "authorization.user",
                    "authorization.password",
                    "authorization.token",
                    "authorization.users",
                    "operator",
                    "trusted-keys",
                    "accounts");
            for (String account : options.accounts().keySet()) {
                requireUnset("accounts." + account + ".users", "accounts[" + account + "].users");
            }
        }
        if (options.webSocket().enabled()
                && !hasLogin(options.webSocket().authorization())
                && !verifies(options.webSocket().tls())) {
            requireUnset("websocket.user", "websocket.password", "websocket.token");
        }
        if (options.mqtt().enabled()
                && !hasLogin(options.mqtt().authorization())
                && !verifies(options.mqtt().tls())) {
            requireUnset("mqtt.user", "mqtt.password", "mqtt.token");
        }
        if (options.leafNodes().port() != 0
                && options.leafNodes().users().isEmpty()
                && !verifies(options.leafNodes().tls())) {
            requireUnset("leaf-nodes.users");
        }
    }

    private static boolean hasLogin(AuthorizationOptions authorization) {
        return authorization.user() != null
                || authorization.token() != null
                || authorization.callout() != null
                || authorization.operator().isEnabled();
    }

    private static boolean verifies(@Nullable TlsOptions tls) {
        return tls != null && tls.verify() && !tls.insecure();
    }

    private void requireUnset(String... properties) {
        for (String property : properties) {
            String name = NatsBrokerProperties.PREFIX + "." + property;
            String value = binder.bind(ConfigurationPropertyName.adapt(name, '.'), Bindable.of(String.class))
                    .orElse(null);
            if (value != null && value.isBlank()) {
                throw new IllegalArgumentException(name + " is empty and no other credentials are set, so anyone could"
                        + " connect; give it a value, or remove it to run without authentication");
            }
            if (value != null && property.endsWith(".password")) {
                throw new IllegalArgumentException(name + " is set without a user, so anyone could connect; set the"
                        + " user too, or use a token");
            }
        }
    }
}
