package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountTraffic;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The page {@code /accstatz}: the traffic of the accounts. Thread-safe. */
public final class Accstatz {
    /** The messages of an account's clients. */
    public record OfClients(AccountTraffic.Count received, AccountTraffic.Count sent) {
        static OfClients closed(Account account) {
            AccountTraffic traffic = account.traffic();
            return new OfClients(traffic.received(ConnectionKind.CLIENT), traffic.sent(ConnectionKind.CLIENT));
        }

        OfClients plus(ClientConnection open) {
            return new OfClients(received.plus(open.received()), sent.plus(open.sent()));
        }
    }

    private final BrokerView view;

    public Accstatz(BrokerView view) {
        this.view = view;
    }

    Page read(Query query) {
        List<JsonObject> entries = entries(query.flag("unused"), query.text("acc"));
        return Page.json(new JsonObject()
                .with("server_id", view.serverId())
                .with("now", view.now())
                .with("account_statz", entries));
    }

    /**
     * The traffic of accounts.
     *
     * @param unused whether accounts without connections are shown, too
     * @param names only accounts with these names, separated by commas; empty for all
     */
    public List<JsonObject> entries(boolean unused, String names) {
        List<String> wanted = List.of(names.split(","));
        List<Account> accounts = view.accounts().all().stream()
                .filter(account ->
                        unused || account.connections() + account.leafNodes().here() > 0)
                .filter(account -> names.isEmpty() || wanted.contains(account.name()))
                .sorted(Comparator.comparing(Account::name))
                .toList();
        Map<String, OfClients> clients = ofClients(accounts);
        return accounts.stream()
                .map(account -> entry(account, Objects.requireNonNull(clients.get(account.name()))))
                .toList();
    }

    /** The traffic of the open and the closed clients, by the name of their account. */
    public Map<String, OfClients> ofClients(Collection<Account> accounts) {
        Map<String, OfClients> byAccount = new HashMap<>();
        List<ClientConnection> open = view.clients()
                .openWhile(() -> accounts.forEach(account -> byAccount.put(account.name(), OfClients.closed(account))));
        for (ClientConnection client : open) {
            byAccount.computeIfPresent(client.accountName(), (name, sum) -> sum.plus(client));
        }
        return byAccount;
    }

    private JsonObject entry(Account account, OfClients clients) {
        AccountTraffic traffic = account.traffic();
        return new JsonObject()
                .with("acc", account.name())
                .with("name", AccountClaims.nameOf(account.name(), view))
                .with("conns", account.connections())
                .with("leafnodes", account.leafNodes().here())
                .with("total_conns", account.connections() + account.leafNodes().here())
                .with("num_subscriptions", account.interest().size())
                .with("sent", total(clients.sent(), traffic::sent))
                .with("received", total(clients.received(), traffic::received))
                .with("slow_consumers", traffic.slowConsumers());
    }

    /** All messages and bytes, and the parts that went over connections to other servers. */
    private static JsonObject total(
            AccountTraffic.Count clients, Function<ConnectionKind, AccountTraffic.Count> byKind) {
        AccountTraffic.Count gateways = byKind.apply(ConnectionKind.GATEWAY);
        AccountTraffic.Count routes = byKind.apply(ConnectionKind.ROUTE);
        AccountTraffic.Count leafs = byKind.apply(ConnectionKind.LEAF);
        return count(clients.plus(gateways).plus(routes).plus(leafs))
                .with("gateways", count(gateways))
                .with("routes", count(routes))
                .with("leafs", count(leafs));
    }

    private static JsonObject count(AccountTraffic.Count count) {
        return new JsonObject().with("msgs", count.messages()).with("bytes", count.bytes());
    }
}
