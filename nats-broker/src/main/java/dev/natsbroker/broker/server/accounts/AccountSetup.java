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
import java.util.Collection;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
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

    /** The same for some accounts. */
    void requireUsable(BrokerOptions options, Collection<String> names) {
        names.stream()
                .flatMap(name -> Stream.ofNullable(options.accounts().get(name)))
                .forEach(account -> tableOf(account.mappings(), options, random));
    }

    /** Applies the limits and mappings, which are already validated, and removes accounts that are gone. */
    void apply(BrokerOptions options) {
        apply(options, accounts.namesWith(options.accounts().keySet()));
    }

    /** The same for some accounts. */
    void apply(BrokerOptions options, Collection<String> names) {
        for (String name : names) {
            AccountOptions configured = options.accounts().get(name);
            Account known = configured == null ? accounts.find(name) : accounts.require(name);
            if (known != null) {
                configure(known, configured, options);
                known.aliases().ofDomains(DomainMappings.domainsOf(options, name));
            }
        }
    }

    private void configure(Account account, @Nullable AccountOptions configured, BrokerOptions options) {
        String name = account.name();
        if (configured != null) {
            account.tracing(configured.tracing());
            // In the system account the header names the account that a request is served for.
            account.verifySenders(account.isSystem() ? List.of() : configured.verifiedSender());
            account.configure(
                    configured.limits(), tableOf(withDomain(options, name, configured.mappings()), options, random));
        } else if (account == accounts.defaultAccount()) {
            account.configure(
                    AccountLimits.NONE, tableOf(withDomain(options, name, options.mappings()), options, random));
        } else if (account.isSystem()) {
            account.configure(AccountLimits.NONE, tableOf(DomainMappings.of(options, name), options, random));
        } else {
            accounts.remove(name);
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
