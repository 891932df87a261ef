package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** One account whose requests are answered. Owned by the lane, but for its subscriptions, which come and go by the thread that serves it. */
final class ServedAccount implements LaneReceiver {
    /** Requests of one account that may wait; who asks for more has to ask again. */
    private static final int WAITING_MAX = 256;

    private static final byte[] SID = {'s'};

    private final SystemServices services;
    private final Account account;
    private final Function<Account, Publisher> publishers;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private int waiting;

    /** @param publishers asked only when there is an answer: most of many accounts never ask for one */
    ServedAccount(SystemServices services, Account account, Function<Account, Publisher> publishers) {
        this.services = services;
        this.account = account;
        this.publishers = publishers;
    }

    void subscribe(MessageSink sink, List<byte[]> subjects) {
        for (byte[] subject : subjects) {
            Subscription subscription = new Subscription(sink, subject, null, SID);
            subscriptions.add(subscription);
            account.interest().add(subscription);
        }
    }

    void unsubscribe() {
        subscriptions.forEach(account.interest()::remove);
    }

    @Override
    public void receive(Message message) {
        if (waiting < WAITING_MAX) {
            waiting++;
            services.begin(this, new SystemRequest(account, message));
        }
    }

    /** A request was dealt with, perhaps without an answer. */
    void finish(SystemRequest request, byte[] headers, List<byte[]> answers) {
        waiting--;
        if (request.reply().length > 0) {
            SystemPublisher publisher = new SystemPublisher(publishers.apply(account));
            answers.forEach(answer -> publisher.publish(request.reply(), headers, answer));
        }
    }
}
