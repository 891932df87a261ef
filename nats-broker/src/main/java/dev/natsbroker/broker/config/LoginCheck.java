package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the authentication options against each other. */
final class LoginCheck {
    private final BrokerOptions options;

    LoginCheck(BrokerOptions options) {
        this.options = options;
    }

    /** The accounts of leaf nodes must exist. In operator mode they may be resolved later. */
    void requireValid() {
        if (!options.authorization().operator().isEnabled()) {
            requireAccount(options.leafNodes().account());
            options.leafNodes().users().forEach(user -> requireAccount(user.account()));
        }
    }

    private void requireAccount(@Nullable String name) {
        if (name != null
                && !name.equals(BrokerOptions.GLOBAL_ACCOUNT)
                && !name.equals(options.effectiveSystemAccount())
                && !options.accounts().containsKey(name)) {
            throw new ConfigException(
                    "cannot find local account " + GoFormat.quote(name) + " specified in leafnode authorization");
        }
    }

    /** Warnings about options that do not have the expected effect. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        AuthorizationOptions server = options.authorization();
        LeafNodeOptions leafs = options.leafNodes();
        AuthorizationOptions web = options.webSocket().authorization();
        boolean hasLogins = namesAnybody(server);
        if (server.required() && !hasLogins) {
            warnings.add(ofEmptyBlock("authorization", false));
        }
        if (web.required() && web.user() == null && web.token() == null) {
            warnings.add(ofEmptyBlock("websocket authorization", hasLogins));
        }
        AuthorizationOptions mqtt = options.mqtt().authorization();
        if (mqtt.required() && mqtt.user() == null && mqtt.token() == null) {
            warnings.add(ofEmptyBlock("mqtt authorization", hasLogins));
        }
        if (leafs.authRequired() && leafs.users().isEmpty()) {
            warnings.add(ofEmptyBlock("leafnodes authorization", hasLogins));
        }
        if (leafs.account() != null && (hasLogins || !leafs.users().isEmpty())) {
            warnings.add("leafnodes authorization account " + GoFormat.quote(leafs.account())
                    + " has no effect: leaf nodes authenticate as users, and get the account of their user");
        }
        return warnings;
    }

    private boolean namesAnybody(AuthorizationOptions rules) {
        return rules.user() != null
                || rules.token() != null
                || rules.callout() != null
                || rules.operator().isEnabled()
                || options.allUsers().findAny().isPresent();
    }

    private static String ofEmptyBlock(String block, boolean serverHasLogins) {
        return block + " names no user and no token, so "
                + (serverHasLogins
                        ? "any user of the server can authenticate there, but its no_auth_user does not apply: add one, or remove the block"
                        : "all connections are rejected: add one, or remove the block to disable authentication");
    }
}
