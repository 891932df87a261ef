package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.ShadowSink;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSink;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.InterestStats;
import dev.natsbroker.broker.monitoring.MatchCounts;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Paging;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The page {@code /subsz}: the subscriptions. Thread-safe. */
record Subsz(BrokerView view) {
    private static final long DEFAULT_LIMIT = 1024;

    /**
     * The options of a {@code /subsz} request.
     *
     * @param subscriptions whether they are listed
     * @param account only subscriptions of this account; empty for all
     * @param test only subscriptions that a message to this subject reaches; empty for all
     */
    private record Options(boolean subscriptions, long offset, long limit, String account, String test) {
        static Options of(Query query) {
            boolean subscriptions = query.flag("subs");
            long offset = query.integer("offset");
            long limit = query.integer("limit");
            String test = query.text("test");
            byte[] subject = test.getBytes(StandardCharsets.UTF_8);
            boolean publishable =
                    Subjects.isValid(subject, 0, subject.length) && Subjects.isLiteral(subject, 0, subject.length);
            if (!test.isEmpty() && !publishable) {
                throw new BadQueryException("invalid test subject, must be valid publish subject: " + test);
            }
            return new Options(
                    subscriptions, Math.max(0, offset), limit <= 0 ? DEFAULT_LIMIT : limit, query.text("acc"), test);
        }

        private boolean wants(SubscriptionDetail subscription) {
            return test.isEmpty() || Subjects.matches(subscription.subject(), test);
        }

        private boolean isOfAccount(String name) {
            return account.isEmpty() || account.equals(name);
        }
    }

    Page read(Query query) {
        Options options = Options.of(query);
        List<Account> accounts = view.accounts().all().stream()
                .filter(account -> options.isOfAccount(account.name()))
                .toList();
        List<SubscriptionDetail> found = options.subscriptions() ? find(options, accounts) : List.of();
        return Page.json(new JsonObject()
                .with("server_id", view.serverId())
                .with("now", view.now())
                .inline(InterestStats.of(accounts, MatchCounts.of(view, accounts)))
                .with("total", found.size())
                .with("offset", options.offset())
                .with("limit", options.limit())
                .withNonEmpty("subscriptions_list", Paging.page(found, options.offset(), options.limit())));
    }

    /** In a stable order, for paging: client subscriptions by connection, then the server's own by account. */
    private List<SubscriptionDetail> find(Options options, List<Account> accounts) {
        List<SubscriptionDetail> found = new ArrayList<>();
        Map<String, String> tags = new HashMap<>();
        BiConsumer<String, SubscriptionDetail> add = (account, subscription) -> {
            if (options.isOfAccount(account) && options.wants(subscription)) {
                found.add(subscription.in(
                        account, tags.computeIfAbsent(account, name -> AccountClaims.nameOf(name, view))));
            }
        };
        view.clients().open().stream()
                .sorted(Comparator.comparingLong(ClientConnection::id))
                .flatMap(client -> client.snapshot(true).subscriptionList().stream())
                .forEach(each -> add.accept(each.account(), SubscriptionDetail.ofClient(each)));
        accounts.stream()
                .sorted(Comparator.comparing(Account::name))
                .forEach(account -> account.interest().forEach(each -> {
                    if (isOfServer(each.sink())) {
                        add.accept(account.name(), SubscriptionDetail.ofServer(each));
                    }
                }));
        return found;
    }

    /** Streams, consumers, services and imports; not proxies for subscribers on another server or in another account. */
    private static boolean isOfServer(MessageSink sink) {
        return !(sink instanceof ClientSink || sink instanceof LinkSink || sink instanceof ShadowSink);
    }
}
