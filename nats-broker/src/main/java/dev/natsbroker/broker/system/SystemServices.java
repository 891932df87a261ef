package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.leaf.LeafWatcher;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.jwt.AccountRegistry;
import dev.natsbroker.broker.jwt.StoredAccounts;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves system requests: those of operators in the system account, and those that every account may send about itself. Requests are received
 * and responses sent on the control lane; in between, the accounts take turns on one thread, and commands have another.
 */
public final class SystemServices {

    /** The requests that every account may send; their responses reveal nothing about other accounts. */
    private static final List<byte[]> OF_ACCOUNTS = subjectsOf(
            List.of("ACCOUNT.PING.CONNZ", "ACCOUNT.PING.STATZ", "ACCOUNT.PING.FINDINGSZ", "SERVER.PING.CONNZ"));

    /** The requests that only the requesting client's own server can answer. */
    private static final List<byte[]> USER_INFO = subjectsOf(List.of("USER.INFO"));

    /** The server that gets a subscriber query asks the other servers itself. Accounts can import {@code USER.*.INFO}. */
    private static final List<byte[]> LOCAL_OF_SYSTEM = List.of(
            USER_INFO.get(0),
            (SystemRequest.PREFIX + "USER.*.INFO").getBytes(StandardCharsets.UTF_8),
            SubscriberQueries.OF_CLIENTS.getBytes(StandardCharsets.UTF_8));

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
            "REFUSALZ",
            "EXPVARZ",
            "PROFILEZ",
            "IPQUEUESZ",
            "RAFTZ");

    private static final List<String> ABOUT_ACCOUNTS =
            List.of("CONNZ", "SUBSZ", "LEAFZ", "JSZ", "INFO", "STATZ", "CONNS", "FINDINGSZ");

    private final BrokerView view;
    private final SystemContext context;
    private final ServerIdentity server;
    private final SystemResponder answers;

    private final KnownServers servers;
    private final Administration administration;
    private final List<String> aboutClaims;
    private final @Nullable SystemEvents events;
    private final @Nullable SubscriberQueries subscribers;
    private final Map<String, PartRequest> ofParts = new ConcurrentHashMap<>();
    private final Map<String, ServedAccount> served = new HashMap<>();
    private boolean servesOthers;

    /**
     * Services that no account can use yet.
     *
     * @param pages created on first use
     * @param ids generates unique ids for events; must be thread-safe
     * @param administration what requests can change
     */
    public SystemServices(
            SystemContext context, Supplier<Pages> pages, Supplier<String> ids, Administration administration) {
        this.view = context.view();
        this.context = context;
        this.administration = administration;
        this.server = new ServerIdentity(view, ids);
        this.servers = new KnownServers(context);
        ServerStats figures = new ServerStats(view, server, servers, context.process());
        AccountRegistry accounts = administration.accounts();
        this.aboutClaims = accounts == null ? List.of() : accounts.requests();
        ClaimsServices claims =
                accounts == null ? null : new ClaimsServices(view, server, accounts, administration.operators());
        ServerCommands commands = new ServerCommands(view, administration.reload());
        this.answers = new SystemResponder(view, server, figures, commands, pages, claims);
        Account system = view.accounts().systemAccount();
        this.events = system == null ? null : new SystemEvents(context, system, server, figures);
        this.subscribers = system == null ? null : new SubscriberQueries(context, system);
    }

    public SystemContext context() {
        return context;
    }

    /** Starts serving requests and publishing events. */
    public void start() {
        TraceReporter traces = new TraceReporter(context, server);
        view.loops().forEach(loop -> loop.router().tracing().reportTo(traces));
        serveAccounts();
        if (events != null) {
            view.clients().watch(events);
            RevocationEvents revocations = new RevocationEvents(events);
            view.loops().forEach(loop -> loop.watchRevocations(revocations));
            events.follow();
        }
        serveOthers();
    }

    /** Serves the request of a part in all present and future accounts. Called while the services open. */
    public void add(PartRequest request) {
        ofParts.put(request.name(), request);
        served.values().forEach(receiver -> subscribe(receiver, request.subjectsOf(receiver.account())));
    }

    /** Answers what it receives like the requests of {@code account}, with {@code prefix} in the place of {@code $SYS.REQ.}. */
    public LaneReceiver responder(Account account, String prefix) {
        return new ServedAccount(this, account, prefix);
    }

    /** The response to a request that this server does not execute. */
    public byte[] refusal(String why) {
        return SystemResponse.refused(why).encode(server);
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
            new ClaimsSync(context, system, kept, administration.operators()).start(resolver.interval());
        }
    }

    private void followOthers(Account system, SystemEvents own) {
        PeerAccounts peers = new PeerAccounts(context);
        if (view.options().cluster().enabled()) {
            peers.follow(system);
        }
        MessageSink sink = context.intake().sinkOf(servers);
        own.ignore(sink);
        servers.follow(system, sink, own::publishStatsSoon, peers::forget);
    }

    private void serveAccounts() {
        serveAccounts(view.accounts().namesWith(served.keySet()));
    }

    /** Of these accounts, serves exactly those that exist now. Called by one thread at a time. */
    public void serveAccounts(Collection<String> names) {
        Accounts accounts = view.accounts();
        if (accounts.systemAccount() == null) {
            return; // it was turned off, and its services with it
        }
        for (String name : names) {
            Account account = accounts.find(name);
            ServedAccount before = served.get(name);
            if (before != null && before.account() != account) {
                before.unsubscribe();
                served.remove(name);
            }
            if (account != null) {
                served.computeIfAbsent(name, missing -> serve(account));
            }
        }
    }

    private ServedAccount serve(Account account) {
        ServedAccount made = new ServedAccount(this, account, SystemRequest.PREFIX);
        made.subscribe(made.intake().localSinkOf(made), account.isSystem() ? LOCAL_OF_SYSTEM : USER_INFO);
        made.subscribe(made.intake().sinkOf(made), account.isSystem() ? subjectsOfSystem() : OF_ACCOUNTS);
        ofParts.values().forEach(request -> subscribe(made, request.subjectsOf(account)));
        return made;
    }

    private void subscribe(ServedAccount receiver, List<String> requests) {
        receiver.subscribe(receiver.intake().sinkOf(receiver), subjectsOf(requests));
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
        ServerCommands.NAMES.forEach(name -> subjects.add(own + name));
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
        executorOf(request).execute(() -> {
            Encoding encoding = request.isForPage() ? request.encoding() : Encoding.NONE;
            List<byte[]> payloads =
                    answers(request).stream().map(encoding::encode).toList();
            // One at a time: responses are large, and a client that requests many must read them.
            context.lane()
                    .ask(() -> {
                        sender.finish(request, encoding.headers(), payloads);
                        return true;
                    })
                    .join();
        });
    }

    /** An operator's query passes the thread for commands, so that it sees what the commands before it have changed. */
    private Executor executorOf(SystemRequest request) {
        if (request.kind() != SystemRequest.Kind.QUERY) {
            return context.commands();
        }
        Executor turns = context.worker().of(request.requester());
        return request.account().isSystem() ? task -> context.commands().execute(() -> turns.execute(task)) : turns;
    }

    private List<byte[]> answers(SystemRequest request) {
        try {
            PartRequest ofPart = ofParts.get(request.token(2));
            return ofPart == null
                    ? answers.answers(request)
                    : List.of(SystemResponse.of(ofPart.answer(request)).encode(server));
        } catch (GoJsonException e) {
            return List.of(
                    SystemResponse.badRequest(String.valueOf(e.getMessage())).encode(server));
        } catch (RuntimeException | Error e) {
            context.log().caught(e);
            context.log().refused(Level.ERROR, RefusalCause.INTERNAL_ERROR.of("Request " + request + " failed: " + e));
            return List.of(refusal("internal error, see the log of the server"));
        }
    }
}
