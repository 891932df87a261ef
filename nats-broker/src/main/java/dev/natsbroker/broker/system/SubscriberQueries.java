package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reports the number of subscribers to a subject: across all servers to a client, and on this server to another server. Owned by the lane; the
 * worker counts.
 */
final class SubscriberQueries implements LaneReceiver {
    /** The subject for client requests. */
    static final String OF_CLIENTS = "$SYS.DEBUG.SUBSCRIBERS";

    /** The subject for requests between servers. */
    static final String OF_SERVERS = SystemRequest.PREFIX + "ACCOUNT.NSUBS";

    /**
     * Always waited for in full: servers without clients of the account do not respond, and which servers have clients is known only with a
     * delay.
     */
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Account system;
    private final SystemContext context;
    private final String inboxPrefix;

    /** The running sums, by the reply subject of their query. */
    private final Map<String, Long> sums = new HashMap<>();

    private long surveys;

    SubscriberQueries(SystemContext context, Account system) {
        this.system = system;
        this.context = context;
        this.inboxPrefix = "$SYS._INBOX." + context.view().serverId() + ".subscribers.";
    }

    static boolean isFor(SystemRequest request) {
        return request.subject().equals(OF_CLIENTS) || request.subject().equals(OF_SERVERS);
    }

    /** Callable from any thread. */
    void listenToOthers() {
        context.subscribe(system, inboxPrefix + '*', 'n', context.intake().sinkOf(this));
    }

    /** Calls {@code finish} once, on the lane, with the response or with none. */
    void answer(SystemRequest request, Consumer<List<byte[]>> finish) {
        if (request.subject().equals(OF_CLIENTS)) {
            answerClient(request, finish);
        } else {
            answerServer(request, finish);
        }
    }

    private void answerClient(SystemRequest request, Consumer<List<byte[]>> finish) {
        MessageSender origin = request.origin();
        if (origin == null) {
            finish.accept(List.of()); // the server that the client is connected to answers
            return;
        }
        SubscriberCount question = SubscriberCount.ofText(origin.account(), request.body());
        countHere(request, question, here -> askOthers(question, here.orElse(0), finish));
    }

    private void answerServer(SystemRequest request, Consumer<List<byte[]>> finish) {
        SubscriberCount question = SubscriberCount.ofJson(request.body());
        boolean isOwn = new String(request.reply(), StandardCharsets.UTF_8).startsWith(inboxPrefix);
        if (question == null || isOwn) {
            finish.accept(List.of());
            return;
        }
        // A nats-server expects one answer from each server with clients of the account, so a 0 from any other server
        // would displace one.
        countHere(request, question, here -> finish.accept(here.isPresent() ? answerOf(here.getAsInt()) : List.of()));
    }

    private void countHere(SystemRequest request, SubscriberCount question, Consumer<OptionalInt> onLane) {
        context.worker().of(request.requester()).execute(() -> {
            OptionalInt count = question.in(context.view().accounts());
            context.lane().execute(() -> onLane.accept(count));
        });
    }

    private void askOthers(SubscriberCount question, long here, Consumer<List<byte[]>> finish) {
        String inbox = inboxPrefix + surveys++;
        // This server is one of the receivers.
        if (!context.view().options().hasOtherServers()
                || context.publish(system, OF_SERVERS, inbox, question.json()) <= 1) {
            finish.accept(answerOf(here));
            return;
        }
        sums.put(inbox, here);
        context.lane()
                .timers()
                .after(TIMEOUT_NANOS, () -> finish.accept(answerOf(Objects.requireNonNull(sums.remove(inbox)))));
    }

    /** Receives the count of another server. */
    @Override
    public void receive(Message message) {
        String number = new String(message.copyPayload(), StandardCharsets.UTF_8).strip();
        if (number.matches("\\d{1,10}")) {
            sums.computeIfPresent(message.subjectText(), (inbox, sum) -> sum + Long.parseLong(number));
        }
    }

    private static List<byte[]> answerOf(long count) {
        return List.of(Long.toString(count).getBytes(StandardCharsets.UTF_8));
    }
}
