package dev.natsbroker.broker.mqtt.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.ResponseWatcher;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.subject.Matches;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Publishes and subscribes in one account, without permissions. Owned by an event loop. */
public final class InternalClient {

    /** An empty payload. */
    static final byte[] EMPTY = {};

    private static final byte[] SID = "mqtt".getBytes(UTF_8);

    private final MqttLoop loop;
    private final Account account;
    private final MatchCache matchCache;
    private final MessageSource source = new MessageSource(ConnectionKind.CLIENT, null);

    InternalClient(MqttLoop loop, Account account) {
        this.loop = loop;
        this.account = account;
        this.matchCache = loop.context().router().cacheOf(account);
    }

    /** Publishes a message without headers or reply subject. */
    public void publish(String subject, String text) {
        publish(subject, "", "", text.getBytes(UTF_8));
    }

    /** Publishes a message with these header lines. */
    public void publish(String subject, String headers, String text) {
        publish(subject, "", headers, text.getBytes(UTF_8));
    }

    /** Publishes a message of the server; returns whether anyone has accepted it. */
    boolean publish(String subject, String reply, String headers, byte[] payload) {
        Message message = compose(subject, reply, headers, payload);
        // The API of a domain is reached by mappings.
        boolean isApi = subject.startsWith("$JS.") && !reply.isEmpty();
        return (!isApi || Router.map(message, matchCache)) && route(message, null);
    }

    /** Builds a message, which is valid until the loop builds the next. */
    public Message compose(String subject, String reply, String headers, byte[] payload) {
        byte[] replyBytes = reply.getBytes(UTF_8);
        return loop.outbound()
                .to(subject.getBytes(UTF_8))
                .reply(replyBytes, 0, replyBytes.length)
                .body(MqttHeaders.block(headers), payload)
                .view();
    }

    /** Routes a message that is mapped and permitted already; returns whether anyone has accepted it. */
    public boolean route(Message message, @Nullable MessageSender sender) {
        message.origin(sender);
        ResponseWatcher watcher = account.responseWatcher();
        if (watcher != null) {
            watcher.published(message);
        }
        boolean isAccepted = loop.context().router().publish(message, matchCache, source) > 0;
        message.origin(null); // the loop reuses the message, which must not keep a closed connection
        return isAccepted;
    }

    /** Subscribes; the receiver runs on the loop, and may still get messages after {@link #unsubscribe}. */
    public Subscription subscribe(String subject, @Nullable String queue, Consumer<MessageSnapshot> receiver) {
        Subscription subscription = new Subscription(
                new LoopSink(loop, receiver),
                subject.getBytes(UTF_8),
                queue == null ? null : queue.getBytes(UTF_8),
                SID);
        account.interest().add(subscription);
        return subscription;
    }

    /** Whether anyone, on any server, has subscribed to exactly this filter, which ends with a wildcard. */
    public static boolean hasSubscriber(Account account, String filter) {
        byte[] wanted = filter.getBytes(UTF_8);
        byte[] subject = wanted.clone();
        subject[subject.length - 1] = '_';
        Matches<Subscription> matches = account.interest().match(subject, 0, subject.length);
        return IntStream.range(0, matches.plainCount())
                .anyMatch(i -> Arrays.equals(matches.plain(i).subject(), wanted));
    }

    /** Ends a subscription, if there is one. */
    public void unsubscribe(@Nullable Subscription subscription) {
        if (subscription != null) {
            account.interest().remove(subscription);
        }
    }

    private record LoopSink(MqttLoop loop, Consumer<MessageSnapshot> receiver) implements MessageSink {

        @Override
        public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
            return !subscription.isClosed() && loop.offer(message, batch, receiver);
        }

        @Override
        public boolean isInternal() {
            return true;
        }
    }
}
