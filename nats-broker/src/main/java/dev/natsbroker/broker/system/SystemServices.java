package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.leaf.LeafWatcher;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.jwt.AccountRegistry;
import dev.natsbroker.broker.jwt.StoredAccounts;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves system requests: those of operators in the system account, and those that every account may send about itself. Requests are received
 * and responses sent on the control lane; a dedicated thread processes them in between, one at a time.
 */
public final class SystemServices {

    /** The requests that every account may send; their responses reveal nothing about other accounts. */
    private static final List<byte[]> OF_ACCOUNTS = subjectsOf(
            List.of("ACCOUNT.PING.CONNZ", "ACCOUNT.PING.STATZ", "ACCOUNT.PING.FINDINGSZ", "SERVER.PING.CONNZ"));

    /** The requests that only the requesting client's own server can answer. */
    private static final List<byte[]> USER_INFO = subjectsOf(List.of("USER.INFO"));

    /** The server that gets a subscriber query asks the other servers itself. */
    private static final List<byte[]> LOCAL_OF_SYSTEM =
            List.of(USER_INFO.get(0), SubscriberQueries.OF_CLIENTS.getBytes(StandardCharsets.UTF_8));

    private static final List<String> OF_SERVERS = List.of(
            "IDZ",
            "STATSZ",
            "VARZ",
            "CONNZ",
            "SUBSZ",
            "ROUTEZ",
            "GATEWAYZ",
            "LEAFZ",
            "ACCOUNTZ",
            "JSZ",
            "HEALTHZ",
            "FINDINGSZ",
            "EXPVARZ",
            "PROFILEZ",
            "IPQUEUESZ",
            "RAFTZ");

    private static final List<String> COMMANDS = List.of("RELOAD", "KICK", "LDM");

    private static final List<String> ABOUT_ACCOUNTS =
            List.of("CONNZ", "SUBSZ", "LEAFZ", "JSZ", "INFO", "STATZ", "CONNS", "FINDINGSZ");

    /**
     * The threads and channels for requests and responses.
     *
     * @param lane receives the requests and sends the responses
     * @param intake delivers requests to the lane
     * @param publishers publish from the lane to each account
     * @param worker processes requests and collects statistics, one at a time
     */
    public record Channels(Lane lane, LaneIntake intake, Function<Account, Publisher> publishers, Executor worker) {}

    private final BrokerView view;
    private final Channels channels;
    private final ServerLog log;
    private final SystemResponder answers;
    private final TraceReporter traces;
    private final KnownServers servers;
    private final Administration administration;
    private final List<String> aboutClaims;
    private final @Nullable SystemEvents events;
    private final @Nullable SubscriberQueries subscribers;
    private final @Nullable History history;
    private final Map<Account, ServedAccount> served = new IdentityHashMap<>();
    private boolean servesOthers;

    /**
     * Services that no account can use yet.
     *
     * @param pages created on first use
     * @param ids generates unique ids for events; must be thread-safe
     * @param administration what requests can change
     */
    public SystemServices(
            BrokerView view,
            Channels channels,
            ServerLog log,
            Supplier<Pages> pages,
            Supplier<String> ids,
            ProcessStats process,
            Administration administration) {
        this.view = view;
        this.channels = channels;
        this.log = log;
        this.administration = administration;
        ServerIdentity server = new ServerIdentity(view);
        this.traces = new TraceReporter(view, server, channels, log);
        EventWriter writer = new EventWriter(view, server, ids);
        this.servers = new KnownServers(view, channels.lane());
        ServerStats figures = new ServerStats(view, writer, servers, process);
        AccountRegistry accounts = administration.accounts();
        this.aboutClaims = accounts == null ? List.of() : accounts.requests();
        this.answers = new SystemResponder(
                view,
                server,
                figures,
                new ServerCommands(view, administration.reload()),
                pages,
                accounts == null
                        ? null
                        : new ClaimsServices(accounts, server, administration.operators(), view::options));
        Account system = view.accounts().systemAccount();
        this.events = system == null
                ? null
                : new SystemEvents(system, channels.lane(), channels.publishers(), writer, figures, channels.worker());
        this.subscribers = system == null ? null : new SubscriberQueries(view, system, channels);
        this.history = system == null || !view.options().console().enabled()
                ? null
                : new History(view, new HistorySource(view, process), channels);
    }

    /** Starts serving requests and publishing events. */
    public void start() {
        view.loops().forEach(loop -> loop.router().tracing().reportTo(traces));
        serveAccounts();
        if (events != null) {
            view.clients().watch(events);
            RevocationEvents revocations = new RevocationEvents(events);
            view.loops().forEach(loop -> loop.watchRevocations(revocations));
            events.follow();
        }
        serveOthers();
        serveConsole();
    }

    private void serveConsole() {
        Account system = view.accounts().systemAccount();
        if (system != null && history != null) {
            history.start();
            new ConsoleRelay(view, system, channels, answers.server())
                    .start(new ServedAccount(this, system, channels.publishers()));
        }
    }

    /** Applies a reload, which may have added accounts or the first leaf node remote. */
    public void reload() {
        serveAccounts();
        serveOthers();
    }

    private void serveOthers() {
        Account system = view.accounts().systemAccount();
        if (servesOthers || system == null || !view.options().hasOtherServers()) {
            return;
        }
        servesOthers = true;
        if (subscribers != null) {
            subscribers.listenToOthers();
        }
        if (events != null) {
            followOthers(system, events);
        }
        ResolverOptions resolver = view.options().authorization().operator().resolver();
        if (resolver != null && administration.accounts() instanceof StoredAccounts kept) {
            new ClaimsSync(view, system, kept, administration.operators(), channels, log).start(resolver.interval());
        }
    }

    private void followOthers(Account system, SystemEvents own) {
        PeerAccounts peers = new PeerAccounts(
                view.accounts(), view.serverId(), view.clients().clock());
        if (view.options().cluster().enabled()) {
            peers.follow(system, channels.intake().sinkOf(peers));
        }
        MessageSink sink = channels.intake().sinkOf(servers);
        own.ignore(sink);
        servers.follow(system, sink, own::publishStatsSoon, peers::forget);
    }

    /** Serves exactly the accounts that exist now. Called by one thread at a time. */
    private void serveAccounts() {
        Accounts accounts = view.accounts();
        if (accounts.systemAccount() == null) {
            return; // it was turned off, and its services with it
        }
        served.entrySet().removeIf(entry -> {
            boolean isGone = accounts.find(entry.getKey().name()) != entry.getKey();
            if (isGone) {
                entry.getValue().unsubscribe();
            }
            return isGone;
        });
        for (Account account : accounts.all()) {
            served.computeIfAbsent(account, this::serve);
        }
    }

    private ServedAccount serve(Account account) {
        ServedAccount made = new ServedAccount(this, account, channels.publishers());
        made.subscribe(channels.intake().localSinkOf(made), account.isSystem() ? LOCAL_OF_SYSTEM : USER_INFO);
        made.subscribe(channels.intake().sinkOf(made), account.isSystem() ? subjectsOfSystem() : OF_ACCOUNTS);
        if (history != null) {
            made.subscribe(channels.intake().sinkOf(made), subjectsOf(History.requestsOf(account.isSystem())));
        }
        return made;
    }

    private static List<byte[]> subjectsOf(List<String> requests) {
        return requests.stream()
                .map(name -> (SystemRequest.PREFIX + name).getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    private List<byte[]> subjectsOfSystem() {
        List<byte[]> subjects = new ArrayList<>(subjectsOf(requestsOfSystem()));
        subjects.add(SubscriberQueries.OF_SERVERS.getBytes(StandardCharsets.UTF_8));
        if (!aboutClaims.isEmpty()) {
            subjects.add(SystemRequest.OLD_CLAIMS_UPDATE.getBytes(StandardCharsets.UTF_8));
        }
        return subjects;
    }

    private List<String> requestsOfSystem() {
        String own = "SERVER." + view.serverId() + '.';
        List<String> subjects = new ArrayList<>(List.of("SERVER.PING"));
        OF_SERVERS.forEach(name -> subjects.addAll(List.of("SERVER.PING." + name, own + name)));
        COMMANDS.forEach(name -> subjects.add(own + name));
        ABOUT_ACCOUNTS.forEach(name -> subjects.add("ACCOUNT.*." + name));
        subjects.addAll(aboutClaims);
        return subjects;
    }

    /** Announces that the server is leaving; {@code how} is the last token of the event's subject. */
    public void leaving(String how) {
        if (events != null) {
            events.leaving(how);
        }
    }

    /** Publishes events for leaf nodes. */
    public LeafWatcher leafWatcher() {
        return events == null ? LeafWatcher.NONE : events;
    }

    /** Starts processing a request. Called on the lane. */
    void begin(ServedAccount sender, SystemRequest request) {
        if (subscribers != null && SubscriberQueries.isFor(request)) {
            subscribers.answer(request, payloads -> sender.finish(request, Encoding.NONE.headers(), payloads));
            return;
        }
        if (events != null
                && request.reply().length == 0
                && request.subject().equals(SystemRequest.PREFIX + "SERVER.PING")) {
            events.publishStatsSoon(); // this is how nats-server's meta leader discovers the servers
        }
        channels.worker().execute(() -> {
            Encoding encoding = request.isForPage() ? request.encoding() : Encoding.NONE;
            List<byte[]> payloads =
                    answers(request).stream().map(encoding::encode).toList();
            // One at a time: responses are large, and a client that requests many must read them.
            channels.lane()
                    .ask(() -> {
                        sender.finish(request, encoding.headers(), payloads);
                        return true;
                    })
                    .join();
        });
    }

    private List<byte[]> answers(SystemRequest request) {
        try {
            return history != null && request.token(2).equals(History.REQUEST)
                    ? List.of(history.answer(request).encode(answers.server()))
                    : answers.answers(request);
        } catch (RuntimeException | Error e) {
            log.error("Request " + request + " failed: " + e);
            return List.of(SystemResponse.refused("internal error, see the log of the server")
                    .encode(answers.server()));
        }
    }
}
