package dev.natsbroker.broker.server.accounts;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.subject.MappingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Keeps the accounts in line with the options. */
final class AccountSetup {
    private final Accounts accounts;
    private final RandomGenerator random;

    AccountSetup(BrokerOptions options, RandomGenerator random, HeapBudget heap) {
        this.accounts = new Accounts(options.effectiveSystemAccount(), heap);
        this.random = random;
        apply(options);
    }

    /** @throws IllegalArgumentException if a mapping is invalid */
    static void requireUsable(BrokerOptions options, RandomGenerator random) {
        tableOf(options.mappings(), options, random);
        options.accounts().values().forEach(account -> tableOf(account.mappings(), options, random));
    }

    Accounts accounts() {
        return accounts;
    }

    /** Applies the limits and mappings, which are already validated, and removes accounts that are gone. */
    void apply(BrokerOptions options) {
        accounts.defaultAccount()
                .configure(
                        AccountLimits.NONE,
                        tableOf(withDomain(options, Account.DEFAULT_NAME, options.mappings()), options, random));
        for (AccountOptions account : options.accounts().values()) {
            Account configured = accounts.require(account.name());
            configured.tracing(account.tracing());
            // In the system account the header names the account that a request is served for.
            configured.verifySenders(configured.isSystem() ? List.of() : account.verifiedSender());
            configured.configure(
                    account.limits(),
                    tableOf(withDomain(options, account.name(), account.mappings()), options, random));
        }
        Account system = accounts.systemAccount();
        if (system != null && !options.accounts().containsKey(system.name())) {
            system.configure(AccountLimits.NONE, tableOf(DomainMappings.of(options, system.name()), options, random));
        }
        for (Account known : accounts.all()) {
            known.aliases().ofDomains(DomainMappings.domainsOf(options, known.name()));
            boolean kept = known == accounts.defaultAccount()
                    || known.isSystem()
                    || options.accounts().containsKey(known.name());
            if (!kept) {
                accounts.remove(known.name());
            }
        }
    }

    /** Adds the mappings of JetStream domains, unless the account maps the same subjects itself. */
    private static List<MappingOptions> withDomain(BrokerOptions options, String account, List<MappingOptions> own) {
        List<MappingOptions> all = new ArrayList<>(own);
        DomainMappings.of(options, account).stream()
                .filter(added ->
                        own.stream().noneMatch(mapping -> mapping.source().equals(added.source())))
                .forEach(all::add);
        return all;
    }

    /** The cluster whose mappings apply; null if it has no configured name. */
    private static @Nullable String clusterOf(BrokerOptions options) {
        String name = options.cluster().name();
        return name == null ? options.gateway().name() : name;
    }

    private static @Nullable MappingTable tableOf(
            List<MappingOptions> mappings, BrokerOptions options, RandomGenerator random) {
        if (mappings.isEmpty()) {
            return null;
        }
        MappingTable.Builder table = MappingTable.builder(random).cluster(clusterOf(options));
        for (MappingOptions mapping : mappings) {
            mapping.destinations()
                    .forEach(to -> table.add(mapping.source(), to.destination(), to.weightPercent(), to.cluster()));
        }
        return table.build();
    }
}
