package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountTraffic;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.monitoring.BrokerView;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Collects {@link Accstatz} from a running broker. Thread-safe. */
public final class AccstatzSource {
    /** The messages of an account's clients. */
    public record OfClients(AccountTraffic.Count received, AccountTraffic.Count sent) {
        static OfClients closed(Account account) {
            AccountTraffic traffic = account.traffic();
            return new OfClients(traffic.received(ConnectionKind.CLIENT), traffic.sent(ConnectionKind.CLIENT));
        }

        OfClients plus(ClientSnapshot.Traffic open) {
            return new OfClients(
                    received.plus(new AccountTraffic.Count(open.inMessages(), open.inBytes())),
                    sent.plus(new AccountTraffic.Count(open.outMessages(), open.outBytes())));
        }
    }

    private final BrokerView view;

    public AccstatzSource(BrokerView view) {
        this.view = view;
    }

    /**
     * The traffic of accounts.
     *
     * @param unused whether accounts without connections are shown, too
     * @param names only accounts with these names, separated by commas; empty for all
     */
    public Accstatz read(boolean unused, String names) {
        List<String> wanted = List.of(names.split(","));
        List<Account> accounts = view.accounts().all().stream()
                .filter(account ->
                        unused || account.connections() + account.leafNodes().here() > 0)
                .filter(account -> names.isEmpty() || wanted.contains(account.name()))
                .sorted(Comparator.comparing(Account::name))
                .toList();
        Map<String, OfClients> clients = ofClients(accounts);
        List<Accstatz.Entry> entries = accounts.stream()
                .map(account -> entry(account, Objects.requireNonNull(clients.get(account.name()))))
                .toList();
        return new Accstatz(view.serverId(), view.now(), entries);
    }

    /** The traffic of the open and the closed clients, by the name of their account. */
    public Map<String, OfClients> ofClients(Collection<Account> accounts) {
        Map<String, OfClients> byAccount = new HashMap<>();
        List<ClientConnection> open = view.clients()
                .openWhile(() -> accounts.forEach(account -> byAccount.put(account.name(), OfClients.closed(account))));
        for (ClientConnection client : open) {
            ClientSnapshot snapshot = client.snapshot(false);
            byAccount.computeIfPresent(snapshot.account(), (name, sum) -> sum.plus(snapshot.traffic()));
        }
        return byAccount;
    }

    private Accstatz.Entry entry(Account account, OfClients clients) {
        AccountTraffic traffic = account.traffic();
        return new Accstatz.Entry(
                account.name(),
                AccountClaims.nameOf(account.name(), view),
                account.connections(),
                account.leafNodes().here(),
                account.connections() + account.leafNodes().here(),
                account.interest().size(),
                Accstatz.Data.of(clients.sent(), traffic::sent),
                Accstatz.Data.of(clients.received(), traffic::received),
                traffic.slowConsumers());
    }
}
