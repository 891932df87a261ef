package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import org.jspecify.annotations.Nullable;

/** Validates the MQTT options against the server's options. */
final class MqttCheck {
    private final BrokerOptions server;
    private final MqttOptions options;

    MqttCheck(BrokerOptions server) {
        this.server = server;
        this.options = server.mqtt();
    }

    /** Without a port, the other options are not validated. */
    void requireValid() {
        if (!options.enabled()) {
            return;
        }
        if (server.identity().serverName() == null
                && (server.cluster().enabled() || server.gateway().enabled())) {
            throw new ConfigException("mqtt requires server name to be explicitly set");
        }
        OptionsCheck.requireNoAuthUser(server, options.authorization().noAuthUser());
        requireOnlyLogin("username", options.authorization().user());
        requireOnlyLogin("token", options.authorization().token());
        requireJetStream();
    }

    private void requireOnlyLogin(String what, @Nullable String value) {
        if (value == null) {
            return;
        }
        if (server.allUsers().findAny().isPresent()) {
            throw new ConfigException("mqtt authentication " + what + " not compatible with presence of users/nkeys");
        }
        if (server.authorization().operator().isEnabled()) {
            throw new ConfigException("operators do not allow mqtt authorization to be configured directly");
        }
    }

    private void requireJetStream() {
        if (!server.jetStream().enabled() && !server.hasOtherServers()) {
            throw new ConfigException("mqtt requires JetStream to be enabled if running in standalone mode");
        }
        String domain = options.jsDomain();
        if (domain != null && JetStreamOptions.problemOfDomain(domain) != null) {
            throw new ConfigException("mqtt js_domain " + GoFormat.quote(domain)
                    + " is not a domain name: use one without blanks, dots and wildcards");
        }
    }
}
