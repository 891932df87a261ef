package dev.natsbroker.broker.server.auth;

import static dev.natsbroker.broker.auth.CalloutSubjects.INBOXES;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.jwt.ScatterGather;
import dev.natsbroker.broker.jwt.ServiceRequests;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.server.service.ControlLane;
import dev.natsbroker.broker.subject.Matches;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the server's requests to services that clients provide, and receives the responses, on the control lane. Before the broker has
 * started, and in accounts that do not exist, requests get no response.
 */
final class ServerRequests implements ServiceRequests, ScatterGather {
    private static final byte[] NO_ANSWER = {};
    private static final byte[] SID = {'l'};

    private final RandomGenerator random;
    private volatile @Nullable Requester requester;

    /** @param random generates unguessable inboxes */
    ServerRequests(RandomGenerator random) {
        this.random = random;
    }

    /** @param timeout how long a service may take */
    void connect(Accounts accounts, ControlLane control, Duration timeout) {
        LaneIntake intake = control.intake("The response of a service");
        requester = new Requester(accounts, control, intake, random, timeout.toNanos());
    }

    @Override
    public CompletionStage<Optional<byte[]>> ask(String account, String subject, byte[] headers, byte[] request) {
        Question question = new Question(null, answer -> true);
        return send(account, subject, headers, request, question)
                .thenApply(answer -> question.isReceived ? Optional.of(answer) : Optional.empty());
    }

    @Override
    public CompletionStage<byte[]> askAll(
            String account, String subject, Duration timeout, Predicate<byte[]> isUseful) {
        return send(account, subject, new byte[0], new byte[0], new Question(timeout, isUseful));
    }

    private CompletionStage<byte[]> send(
            String account, String subject, byte[] headers, byte[] request, Question question) {
        Requester open = requester;
        if (open == null) {
            question.answer.complete(NO_ANSWER);
        } else {
            open.control.lane().execute(() -> open.send(account, subject, headers, request, question));
        }
        return question.answer;
    }

    /** A pending request. Owned by the control lane. */
    private static final class Question {
        final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        final @Nullable Duration timeout;
        final Predicate<byte[]> isUseful;
        Timers.@Nullable Timer timer;
        int answersToCome = Integer.MAX_VALUE;
        boolean isReceived;

        /** @param timeout null for that of the requester */
        Question(@Nullable Duration timeout, Predicate<byte[]> isUseful) {
            this.timeout = timeout;
            this.isUseful = isUseful;
        }
    }

    /** Tracks the pending requests. Owned by the control lane. */
    private static final class Requester implements LaneReceiver {
        /** An account in which requests were sent, with the subscription for their responses. */
        private record Branch(Publisher publisher, Subscription inboxes) {}

        private final Accounts accounts;
        private final ControlLane control;
        private final LaneIntake intake;
        private final RandomGenerator random;
        private final long timeoutNanos;
        private final OutboundMessage outbound = new OutboundMessage();
        private final Map<Account, Branch> branches = new HashMap<>();
        private final Map<String, Question> open = new HashMap<>();

        Requester(
                Accounts accounts, ControlLane control, LaneIntake intake, RandomGenerator random, long timeoutNanos) {
            this.accounts = accounts;
            this.control = control;
            this.intake = intake;
            this.random = random;
            this.timeoutNanos = timeoutNanos;
        }

        void send(String accountName, String subject, byte[] headers, byte[] request, Question question) {
            Account account = accounts.find(accountName);
            if (account == null) {
                question.answer.complete(NO_ANSWER);
                return;
            }
            Branch branch = branches.get(account);
            if (branch == null) {
                branch = listen(account);
            }
            String inbox = INBOXES + Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong());
            byte[] reply = inbox.getBytes(StandardCharsets.US_ASCII);
            byte[] target = subject.getBytes(StandardCharsets.UTF_8);
            outbound.to(target).reply(reply, 0, reply.length).body(headers, request);
            long nanos = question.timeout == null ? timeoutNanos : question.timeout.toNanos();
            question.timer = control.lane().timers().after(nanos, () -> answer(inbox, NO_ANSWER));
            open.put(inbox, question);
            int receivers = branch.publisher().publish(outbound);
            question.isReceived = receivers > 0;
            if (receivers == 0) {
                answer(inbox, NO_ANSWER);
            } else if (areAllHere(account.interest().match(target, 0, target.length))) {
                question.answersToCome = receivers;
            }
        }

        /** Any number of subscribers may be behind another server or account, so their responses cannot be counted. */
        private static boolean areAllHere(Matches<Subscription> listeners) {
            for (int i = 0; i < listeners.plainCount(); i++) {
                if (!listeners.plain(i).sink().isReceiver()) {
                    return false;
                }
            }
            return listeners.groupCount() == 0;
        }

        private Branch listen(Account account) {
            branches.keySet().removeIf(Account::isRemoved);
            Subscription inboxes = new Subscription(
                    intake.sinkOf(this), (INBOXES + '*').getBytes(StandardCharsets.US_ASCII), null, SID);
            account.interest().add(inboxes);
            Branch made = new Branch(control.publishers().of(account), inboxes);
            branches.put(account, made);
            return made;
        }

        @Override
        public void receive(Message message) {
            String inbox = message.subjectText();
            byte[] body = message.copyPayload();
            Question question = open.get(inbox);
            if (question == null) {
                return; // a late or duplicate response
            }
            if (question.isUseful.test(body)) {
                answer(inbox, body);
            } else if (--question.answersToCome == 0) {
                answer(inbox, NO_ANSWER);
            }
        }

        private void answer(String inbox, byte[] answer) {
            Question question = open.remove(inbox);
            if (question != null) {
                control.lane().timers().cancel(question.timer);
                question.answer.complete(answer);
            }
        }
    }
}
