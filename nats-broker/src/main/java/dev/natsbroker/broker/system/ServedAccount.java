package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.message.Subscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An account whose system requests are served. Owned by the lane, except for its subscriptions, which the thread that serves the accounts adds
 * and removes.
 */
final class ServedAccount implements LaneReceiver {
    /** The maximum pending requests of one kind and {@linkplain SystemRequest#requester requester}; a client has to retry any beyond that. */
    private static final int WAITING_MAX = 256;

    private static final byte[] SID = {'s'};
    private static final byte[] REQUEST_INFO = (SenderHeader.NAME + ':').getBytes(StandardCharsets.US_ASCII);

    /** The requester for accounts that this server cannot name. */
    private static final String OTHERS = "";

    private record Sender(String acc) {}

    private record Share(String requester, SystemRequest.Kind kind) {
        static Share of(SystemRequest request) {
            return new Share(request.requester(), request.kind());
        }
    }

    private final SystemServices services;
    private final Account account;
    private final String prefix;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final Map<Share, Integer> waiting = new HashMap<>();

    /** @param prefix how the subjects of its requests begin */
    ServedAccount(SystemServices services, Account account, String prefix) {
        this.services = services;
        this.account = account;
        this.prefix = prefix;
    }

    Account account() {
        return account;
    }

    LaneIntake intake() {
        return account.isSystem()
                ? services.context().intake()
                : services.context().tenantIntake();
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
        SystemRequest request = new SystemRequest(account, requesterOf(message), message, prefix);
        Share share = Share.of(request);
        if (waiting.getOrDefault(share, 0) < WAITING_MAX) {
            waiting.merge(share, 1, Integer::sum);
            services.begin(this, request);
        }
    }

    /** Other accounts reach the system account through imports, and must not use up the operator's share. An import always names its account. */
    private String requesterOf(Message message) {
        if (!account.isSystem()) {
            return account.name();
        }
        String info = HeaderLines.value(message, REQUEST_INFO);
        if (info == null) {
            // Servers send these on behalf of any account's clients.
            return message.subjectText().equals(SubscriberQueries.OF_SERVERS) ? OTHERS : account.name();
        }
        String name = GoJson.pick(info, Sender.class).acc;
        return services.context().view().accounts().find(name) == null ? OTHERS : name;
    }

    /** Completes a request, possibly without a response. */
    void finish(SystemRequest request, byte[] headers, List<byte[]> answers) {
        waiting.computeIfPresent(Share.of(request), (share, count) -> count == 1 ? null : count - 1);
        if (request.reply().length > 0) {
            Publisher publisher = services.context().publishers().apply(account);
            OutboundMessage outbound = new OutboundMessage();
            answers.forEach(
                    answer -> publisher.publish(outbound.to(request.reply()).body(headers, answer)));
        }
    }
}
