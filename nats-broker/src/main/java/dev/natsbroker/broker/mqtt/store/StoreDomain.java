package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.config.BrokerOptions;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream that has the MQTT state of an account, chosen as nats-server does.
 *
 * @param name empty if it has no domain; null if that is unknown, because it runs on other servers
 * @param apiPrefix the beginning of its API subjects
 */
public record StoreDomain(@Nullable String name, String apiPrefix) {

    /** The domain for an account. */
    public static StoreDomain of(BrokerOptions options, String account) {
        String ofAccount = options.jetStream().defaultDomains().get(account);
        String chosen =
                ofAccount == null || ofAccount.isEmpty() ? options.mqtt().jsDomain() : ofAccount;
        if (chosen != null && !chosen.isEmpty()) {
            return new StoreDomain(chosen, "$JS." + chosen + ".API.");
        }
        String own = options.jetStream().domain();
        if (own == null && options.jetStream().enabled()) {
            own = "";
        }
        return new StoreDomain(ofAccount == null ? own : null, "$JS.API.");
    }

    /** The beginning of the subjects of session records. */
    public String sessionPrefix() {
        return "$MQTT.sess." + (name == null || name.isEmpty() ? "" : name + '.');
    }
}
