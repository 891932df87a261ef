package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.List;

/**
 * An account whose system requests are served. Owned by the lane, except for its subscriptions, which the thread that serves the accounts adds
 * and removes.
 */
final class ServedAccount implements LaneReceiver {
    /** The maximum pending requests of one account; a client has to retry any beyond that. */
    private static final int WAITING_MAX = 256;

    private static final byte[] SID = {'s'};

    private final SystemServices services;
    private final Account account;
    private final String prefix;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private int waiting;

    /** @param prefix how the subjects of its requests begin */
    ServedAccount(SystemServices services, Account account, String prefix) {
        this.services = services;
        this.account = account;
        this.prefix = prefix;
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
            services.begin(this, new SystemRequest(account, message, prefix));
        }
    }

    /** Completes a request, possibly without a response. */
    void finish(SystemRequest request, byte[] headers, List<byte[]> answers) {
        waiting--;
        if (request.reply().length > 0) {
            Publisher publisher = services.context().publishers().apply(account);
            OutboundMessage outbound = new OutboundMessage();
            answers.forEach(
                    answer -> publisher.publish(outbound.to(request.reply()).body(headers, answer)));
        }
    }
}
