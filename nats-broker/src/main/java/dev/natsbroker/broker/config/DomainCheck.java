package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.NkeyText;
import java.util.ArrayList;
import java.util.List;

/** Validates the options for accessing JetStream over leaf node connections. */
final class DomainCheck {
    private final BrokerOptions options;

    DomainCheck(BrokerOptions options) {
        this.options = options;
    }

    void requireValid() {
        options.jetStream().defaultDomains().forEach(this::defaultDomain);
    }

    private void defaultDomain(String account, String domain) {
        String name = GoFormat.quote(account);
        if (account.equals(options.effectiveSystemAccount())) {
            throw new ConfigException("system account " + name + " can not be in default_js_domain");
        }
        if (!domain.isEmpty() && JetStreamOptions.problemOfDomain(domain) != null) {
            throw new ConfigException("default_js_domain contains account " + name + " with invalid domain name "
                    + GoFormat.quote(domain));
        }
        if (options.authorization().operator().isEnabled()) {
            if (!NkeyText.isPublic(account, NkeyText.ACCOUNT)) {
                throw new ConfigException("default_js_domain contains account name " + name
                        + ", which is not a valid public account nkey");
            }
            return;
        }
        AccountOptions configured = options.accounts().get(account);
        if (configured == null && !account.equals(BrokerOptions.GLOBAL_ACCOUNT)) {
            throw new ConfigException(
                    "in non operator mode, `default_js_domain` references non existing account " + name);
        }
        if (configured != null && configured.jetStream() != null && !domain.isEmpty()) {
            throw new ConfigException("default_js_domain contains account name " + name + " with enabled JetStream");
        }
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        options.jetStream().defaultDomains().forEach((account, domain) -> {
            if (!domain.isEmpty() && options.jetStreamOf(account) != null) {
                warnings.add("default_js_domain " + GoFormat.quote(domain) + " does not apply to account "
                        + GoFormat.quote(account) + ", which has JetStream on this server");
            }
        });
        if (options.jetStream().extensionHint() == ExtensionHint.WILL_EXTEND
                && !options.leafNodes().remotes().isEmpty()
                && !options.extendsJetStream()) {
            warnings.add("extension_hint will_extend has no effect: it needs a leaf node remote for the system account"
                    + " that does not deny $NRG.>, and no empty default_js_domain");
        }
        if (options.extendsJetStream()
                && options.jetStream().enabled()
                && options.identity().serverName() == null) {
            warnings.add("This server cannot extend the JetStream cluster of its hub without a name: set server_name");
        }
        return warnings;
    }
}
