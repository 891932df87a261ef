package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.events.ApiAudit;
import dev.natsbroker.broker.events.ApiLimitReached;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.cluster.PublishRights;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.info.ApiBacklog;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.lane.LaneEndedException;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream API: handles the requests of all accounts. Owned by the control lane, on which every method is called unless noted otherwise.
 *
 * <p>A client's requests start in arrival order, and their work on streams runs asynchronously: responses may be reordered, but effects are
 * not.
 */
public final class JetStreamApi {
    private static final String CREATE_STREAM = "STREAM.CREATE.";

    private final ApiContext context;
    private final Function<Account, Publisher> publishers;
    private final ApiEndpoints table;
    private final Map<String, ApiAccount> served = new ConcurrentHashMap<>();
    private final ApiQueue queue;
    private final ApiEndpoints systemTable;
    private final @Nullable ClusterDispatch cluster;
    private final RequestReports reports;
    private final ExtensionGuard guard;
    private final StreamAdmin admin;
    private @Nullable ApiAccount systemAccount;
    private long dropped;

    /** Creates the API for a clustered server, or for a standalone one if {@code node} is null. {@code rights} looks up local clients. */
    public JetStreamApi(
            ApiContext context,
            Function<Account, Publisher> publishers,
            @Nullable ClusterNode node,
            Function<MessageSender, PublishRights> rights) {
        this.context = context;
        this.publishers = publishers;
        this.admin = node == null
                ? new LocalStreamAdmin(context, this::accountNamed)
                : new ClusterStreamAdmin(context, node);
        this.guard = new ExtensionGuard(admin, node, rights);
        this.table = ApiEndpoints.ofAccounts(context, guard, admin);
        this.systemTable = ApiEndpoints.ofSystem(context, admin, node != null);
        this.cluster = node == null ? null : new ClusterDispatch(context, node, guard, this::enqueue);
        this.reports = new RequestReports(context.serverName(), node);
        this.queue = new ApiQueue(context.lane(), context.options(), this::begin);
        context.lane().requireCurrent();
        context.lane().atBatchEnd(this::reportDropped);
    }

    /** Serves an account with JetStream. */
    public void serve(Account core, JetStreamAccount account) {
        queue.countIn(core.heap());
        account.redriveTo((stream, offers) -> CompletableFuture.completedFuture(offers)
                .thenComposeAsync(same -> offer(account, stream, same), context.lane()));
        serve(new ApiAccount(context, core, account, publishers.apply(core), reports));
    }

    /** An account that loses JetStream loses its streams one by one, which must not look as if they were deleted. */
    private CompletableFuture<List<RedriveOutcome>> offer(
            JetStreamAccount account, String stream, List<RedriveOffer> offers) {
        account.requireEnabled();
        return admin.offer(account, stream, offers);
    }

    /** Serves an account without JetStream, whose requests get the corresponding error. */
    public void serveWithout(Account core) {
        serve(new ApiAccount(context, core, null, publishers.apply(core), reports));
    }

    private void serve(ApiAccount account) {
        context.lane().requireCurrent();
        stopServing(account.name());
        served.put(account.name(), account);
        ApiSink sink = new ApiSink(
                context.intake().sinkOf(new AccountReceiver(account)),
                account,
                cluster == null && account.account() != null);
        systemAccount = account.isSystem() ? account : systemAccount;
        List<String> subjects = cluster == null || account.account() == null ? List.of(">") : ClusterDispatch.SUBJECTS;
        subjects.forEach(subject -> account.subscribe(ApiRequest.PREFIX + subject, sink));
        if (account.account() != null) {
            account.subscribe(RedriveApi.PREFIX + "*.*", sink);
            account.subscribe(SilenceApi.OF_STREAM, sink);
            account.subscribe(SilenceApi.OF_CONSUMER, sink);
        }
        if (cluster != null && account.isSystem()) {
            account.subscribe(ApiRequest.OWN_PREFIX + "STREAM.RESCUE.*.*", sink);
            account.subscribe(RebalanceApi.PREFIX + "*", sink);
        }
    }

    /** Whether an account is served, and has JetStream. */
    public boolean serves(Account core) {
        ApiAccount account = served.get(core.name());
        return account != null && account.account() != null;
    }

    /** Stops serving an account. */
    public void stopServing(String accountName) {
        ApiAccount account = served.remove(accountName);
        if (account != null) {
            account.unsubscribeAll();
        }
    }

    /** Stops answering in the accounts that are no longer configured. */
    public void stopServingRemoved() {
        List.copyOf(served.values()).stream()
                .filter(ApiAccount::isRemoved)
                .forEach(account -> stopServing(account.name()));
    }

    /** How many requests of all accounts were answered, and how many of them with an error; callable from any thread. */
    public ApiStats stats() {
        long total = 0;
        long errors = 0;
        for (ApiAccount account : served.values()) {
            total += account.total();
            errors += account.errors();
        }
        ApiBacklog backlog = backlog();
        return new ApiStats(ApiLevel.CURRENT, total, errors, backlog.waiting() + backlog.running());
    }

    /** The unanswered requests; thread-safe. */
    public ApiBacklog backlog() {
        return queue.backlog();
    }

    /** How many requests of an account were answered; callable from any thread. */
    public long total(String accountName) {
        ApiAccount account = served.get(accountName);
        return account == null ? 0 : account.total();
    }

    /** How many requests of an account were answered with an error; thread-safe. */
    public long errors(String accountName) {
        ApiAccount account = served.get(accountName);
        return account == null ? 0 : account.errors();
    }

    private @Nullable JetStreamAccount accountNamed(String name) {
        ApiAccount account = served.get(name);
        return account == null ? null : account.account();
    }

    private void reportDropped() {
        if (dropped > 0) {
            ApiLimitReached advisory = new ApiLimitReached(context.serverName(), dropped);
            String text = "JetStream API queue limit reached, dropped " + dropped + " requests";
            context.log()
                    .refused(Level.WARN, RefusalCause.REQUEST_DROPPED.of(text).times(dropped));
            dropped = 0;
            served.values().stream()
                    .filter(ApiAccount::isSystem)
                    .forEach(system -> system.advisories().publish(advisory));
        }
    }

    private void accept(ApiRequest request) {
        if (request.served().isSystem()) {
            receiveBySystem(request);
        } else {
            reports.arrived(request, systemAccount);
            guard.arrived(request);
            take(request);
        }
    }

    private void receiveBySystem(ApiRequest request) {
        String requester = request.requester();
        if (requester == null) {
            takeOfSystem(request);
            return;
        }
        ApiAccount asking = served.get(requester);
        // In a cluster the same request arrives in its own account as well, if that has JetStream.
        if (asking != null && !asking.isSystem() && (cluster == null || asking.account() == null)) {
            take(request.askedBy(asking));
        }
    }

    private void takeOfSystem(ApiRequest request) {
        ApiEndpoint endpoint = systemTable.find(request.name());
        if (endpoint != null) {
            dispatch(endpoint, request);
        } else if (cluster == null || request.origin() != null) {
            answer(request, SystemApi.withoutEndpoint(request));
        }
    }

    private void take(ApiRequest request) {
        ApiEndpoint endpoint = table.find(request.name());
        boolean hasJetStream = request.served().account() != null;
        if (endpoint == null
                || !hasJetStream && request.served().imports(request.subject().getBytes(StandardCharsets.UTF_8))) {
            return;
        }
        if (cluster == null || hasJetStream) {
            dispatch(MigrationApi.select(endpoint, request), request);
        } else if (!request.answers().isSystem() || !cluster.leavesToMetaLeader()) {
            // All servers receive requests that come through the system account; otherwise only this server does.
            answer(request, endpoint.failure(JetStreamError.NOT_ENABLED_FOR_ACCOUNT.toError()));
        }
    }

    private void dispatch(ApiEndpoint endpoint, ApiRequest request) {
        if (cluster == null) {
            enqueue(endpoint, request);
        } else {
            cluster.take(endpoint, request);
        }
    }

    private void enqueue(ApiEndpoint endpoint, ApiRequest request) {
        if (!queue.offer(endpoint, request)) {
            dropped++;
        }
    }

    private void begin(ApiQueue.Entry entry) {
        if (entry.endpoint().isInfo() && !isHeard(entry.request())) {
            queue.finished(entry, 0);
            return;
        }
        response(entry.endpoint(), entry.request()).whenComplete((response, failure) -> {
            if (context.lane().isCurrent()) {
                finish(entry, response, failure);
            } else {
                context.lane().execute(() -> finish(entry, response, failure));
            }
        });
    }

    /** Whether the reply subject still has interest: a client with many queued requests may have disconnected. */
    private static boolean isHeard(ApiRequest request) {
        byte[] reply = request.reply();
        return request.served().advisories().isWanted(ApiAudit.SUBJECT)
                || reply.length == 0
                || request.answers().publisher().hasInterest(reply, 0, reply.length);
    }

    private static CompletionStage<ApiResponse> response(ApiEndpoint endpoint, ApiRequest request) {
        try {
            JetStreamAccount account = request.served().account();
            if (account != null) {
                account.requireEnabled();
            }
            if (endpoint.isGuarded()) {
                request.guard();
            }
            return endpoint.handler().handle(request);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void finish(ApiQueue.Entry entry, @Nullable ApiResponse response, @Nullable Throwable failure) {
        ApiRequest request = entry.request();
        try {
            answer(request, response == null ? entry.endpoint().failure(errorOf(failure, request)) : response);
        } finally {
            queue.finished(entry, request.served().publisher().takeStallNanos());
        }
    }

    /** The error for the response; any failure other than a rejection is a server fault and is logged. */
    private ApiError errorOf(@Nullable Throwable failure, ApiRequest request) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof JetStreamException rejection) {
            return rejection.error();
        }
        if (cause instanceof LaneEndedException || cause instanceof RejectedExecutionException) {
            return JetStreamError.CLUSTER_NOT_AVAILABLE.toError(); // the server is shutting down
        }
        if (cause instanceof GoJsonException syntax) {
            return JetStreamError.INVALID_JSON.with(String.valueOf(syntax.getMessage()));
        }
        if (cause != null) {
            context.log().caught(cause);
        }
        context.log()
                .refused(
                        Level.ERROR,
                        RefusalCause.INTERNAL_ERROR.of(
                                "JetStream API request " + request.subject() + " failed: " + cause));
        return JetStreamError.STREAM_GENERAL_ERROR.with(cause == null ? "no response" : FailureText.of(cause));
    }

    private void answer(ApiRequest request, ApiResponse response) {
        MessageSender origin = request.origin();
        if (origin != null && cluster == null && request.name().startsWith(CREATE_STREAM)) {
            origin.streamAnswered();
        }
        if (response.json().length == 0) {
            return;
        }
        ApiAccount account = request.served();
        response.sendFor(request, request.answers(), request.reply(), context.log());
        if (response.isAudited()) {
            account.count(response.error() != null);
            audit(request, response);
        }
    }

    private void audit(ApiRequest request, ApiResponse response) {
        ApiAccount account = request.served();
        if (account.advisories().isWanted(ApiAudit.SUBJECT)) {
            request.advise(client -> new ApiAudit(
                    context.serverName(),
                    client,
                    request.subject(),
                    new String(request.body(), StandardCharsets.UTF_8),
                    new String(response.json(), StandardCharsets.UTF_8)));
        }
    }

    /** Accepts the requests of one account. */
    private final class AccountReceiver implements LaneReceiver {
        private final ApiAccount account;

        AccountReceiver(ApiAccount account) {
            this.account = account;
        }

        @Override
        public void receive(Message message) {
            accept(new ApiRequest(account, message));
        }

        @Override
        public boolean refused(Message message) {
            dropped++;
            return true;
        }
    }

    /**
     * Receives all API subjects except pull requests and direct gets: streams and consumers subscribe to those themselves, so that the requester
     * gets "no responders" if none does. Thread-safe.
     *
     * @param createsStreams whether this server responds to each request for a new stream, as it does without a cluster
     */
    private record ApiSink(MessageSink next, ApiAccount account, boolean createsStreams) implements MessageSink {
        private static final byte[] INFO = bytes("$JS.API.INFO");
        private static final byte[] PULLS = bytes("$JS.API.CONSUMER.MSG.NEXT.");
        private static final byte[] DIRECT_GETS = bytes("$JS.API.DIRECT.GET.");
        private static final byte[] CREATIONS = bytes(ApiRequest.PREFIX + CREATE_STREAM);

        private static byte[] bytes(String text) {
            return text.getBytes(StandardCharsets.US_ASCII);
        }

        @Override
        public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
            if (begins(message, PULLS)
                    || begins(message, DIRECT_GETS)
                    || usesAnotherAccount()
                    || !next.deliver(message, subscription, batch)) {
                return false;
            }
            MessageSender origin = message.origin();
            if (createsStreams && origin != null && begins(message, CREATIONS) && origin.canPause()) {
                origin.streamRequested();
            }
            return true;
        }

        /** What such an account has not imported has no responder, which clients pass over where an error would stop them. */
        private boolean usesAnotherAccount() {
            return !isAnnounced() && account.imports(INFO);
        }

        /** Without JetStream, all servers would send the same response, so none forwards a request here. */
        @Override
        public boolean isAnnounced() {
            return account.account() != null || account.isSystem();
        }

        @Override
        public boolean isInternal() {
            return true;
        }

        private static boolean begins(Message message, byte[] prefix) {
            return message.shownLength() >= prefix.length
                    && Subjects.equal(prefix, 0, message.shownBuffer(), message.shownOffset(), prefix.length);
        }
    }
}
