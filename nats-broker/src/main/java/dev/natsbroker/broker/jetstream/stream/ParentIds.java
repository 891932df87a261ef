package dev.natsbroker.broker.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.RoutedSubjects;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps duplicate detection working when partitions are added. A new partition does not know the message ids that its parent has seen, so it asks
 * for the id of each routed publish, until the parent has forgotten them. Later publishes wait behind that one. Owned by the lane.
 */
final class ParentIds {
    private static final byte[] MESSAGE_ID = "Nats-Msg-Id:".getBytes(UTF_8);
    private static final byte[] BATCH_ID = "Nats-Batch-Id:".getBytes(UTF_8);
    private static final byte[] NOTHING = {};
    private static final long BYTES_MAX = 8 << 20;
    private static final long UNANSWERED = -1;
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final class Waiting {
        final HeldPublish publish;
        final long sinceNanos;

        /** The sequence of the message with its id in the parent; 0 for none. */
        long original;

        Waiting(HeldPublish publish, long sinceNanos, long original) {
            this.publish = publish;
            this.sinceNanos = sinceNanos;
            this.original = original;
        }
    }

    private final StreamContext context;
    private final MessageIds ids;
    private final StreamCommit commit;
    private final Consumer<Message> store;
    private final Subscription subscription;
    private final PublishHeaders asked = new PublishHeaders();

    /** By the subject of the response, in the order of arrival. */
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();

    private String parent = "";
    private long expiresAtNanos;
    private long bytes;
    private long lastNumber;
    private boolean isRetryDue;

    ParentIds(StreamContext context, MessageIds ids, StreamCommit commit, Consumer<Message> store) {
        this.context = context;
        this.ids = ids;
        this.commit = commit;
        this.store = store;
        this.lastNumber = context.services().random().nextLong(); // a former leader may still get responses
        this.subscription =
                context.host().subscribe(RoutedSubjects.ofIds(context.config().name(), "*"), null, this::receive);
    }

    /** Whether the stream may be a parent, or have one. */
    static boolean concern(StreamConfig config) {
        Partition partition = Partition.in(config);
        return partition == null
                ? Partition.isRetired(config)
                : !partition.formerCounts().isEmpty();
    }

    void configure() {
        Partition partition = Partition.in(context.config());
        String former = partition == null ? null : partition.parent();
        if (partition != null && former != null) {
            parent = former;
            expiresAtNanos = TimeUnit.SECONDS.toNanos(partition.formerIdsExpireAt());
        }
    }

    /** Returns whether the message waits, so that the caller must not store it. */
    boolean holds(Message message) {
        boolean mustAsk = mayBeInParent(message);
        if (!mustAsk && waiting.isEmpty()) {
            return false;
        }
        Waiting added =
                new Waiting(HeldPublish.of(message), context.services().clock().nanoTime(), mustAsk ? UNANSWERED : 0);
        String inbox = RoutedSubjects.ofIds(context.config().name(), Long.toHexString(++lastNumber));
        waiting.put(inbox, added);
        bytes += added.publish.memoryBytes();
        ask(inbox, added);
        release();
        return true;
    }

    private boolean mayBeInParent(Message message) {
        return RoutedPublishes.contain(message)
                && has(MESSAGE_ID, message)
                && !has(BATCH_ID, message)
                && context.services().clock().epochNanos() < expiresAtNanos
                && context.isActive();
    }

    private static boolean has(byte[] header, Message message) {
        return HeaderLines.find(
                        message.buffer(), message.bodyOffset(), message.bodyOffset() + message.headersLength(), header)
                >= 0;
    }

    private void ask(String inbox, Waiting held) {
        if (held.original != UNANSWERED) {
            return;
        }
        if (!context.host().hasStream(parent)) {
            held.original = 0;
            return;
        }
        Message message = held.publish.view();
        byte[] reply = inbox.getBytes(UTF_8);
        context.host()
                .requester()
                .publish(context.host()
                        .outbound()
                        .to(RoutedSubjects.ofIds(parent, "0").getBytes(UTF_8))
                        .reply(reply, 0, reply.length)
                        .openBody(0, message.headersLength())
                        .put(message.buffer(), message.bodyOffset(), message.headersLength())
                        .close());
    }

    private void receive(Message message) {
        if (!context.isActive()) {
            return;
        }
        if (message.hasReply()) {
            answer(message);
            return;
        }
        Waiting held = waiting.get(message.subjectText());
        if (held != null) {
            held.original = Long.parseLong(new String(message.copyPayload(), UTF_8));
            release();
        }
    }

    /** The payload of a request is the header block of the publish. */
    private void answer(Message request) {
        asked.scan(request.buffer(), request.bodyOffset(), request.bodyLength());
        long original = ids.isOn() && asked.hasValue(PublishHeader.MSG_ID) ? ids.find(asked) : 0;
        byte[] reply = Arrays.copyOfRange(
                request.buffer(), request.replyOffset(), request.replyOffset() + request.replyLength());
        Runnable respond = () -> context.host()
                .requester()
                .publish(context.host()
                        .outbound()
                        .to(reply)
                        .body(NOTHING, Long.toString(original).getBytes(UTF_8)));
        if (original == 0) {
            respond.run();
        } else {
            commit.whenDurable(respond);
        }
    }

    private void release() {
        long now = context.services().clock().nanoTime();
        while (!waiting.isEmpty()) {
            Map.Entry<String, Waiting> entry = waiting.entrySet().iterator().next();
            Waiting first = entry.getValue();
            if (first.original == UNANSWERED && now - first.sinceNanos < TIMEOUT.toNanos() && bytes <= BYTES_MAX) {
                retryLater();
                return;
            }
            waiting.remove(entry.getKey());
            bytes -= first.publish.memoryBytes();
            context.services().lane().runSafely(() -> settle(first.publish.view(), first.original));
        }
    }

    /** Without the parent's answer, a publish that nobody would repeat is stored: it is far more likely to be new. */
    private void settle(Message message, long original) {
        if (original > 0) {
            commit.duplicateIn(parent, original, message.buffer(), message.replyOffset(), message.replyLength());
        } else if (original == UNANSWERED && message.hasReply()) {
            commit.refusedAtOnce(
                    JetStreamError.CLUSTER_NOT_AVAILABLE.toError(),
                    message.buffer(),
                    message.replyOffset(),
                    message.replyLength());
        } else {
            store.accept(message);
        }
    }

    private void retryLater() {
        if (!isRetryDue) {
            isRetryDue = true;
            context.services().lane().timers().after(RETRY.toNanos(), () -> {
                isRetryDue = false;
                waiting.forEach(this::ask);
                release();
            });
        }
    }

    /** Passes the publishes that wait to {@code next}. */
    void stop(Consumer<Message> next) {
        context.host().unsubscribe(subscription);
        List<Waiting> left = List.copyOf(waiting.values());
        waiting.clear();
        left.forEach(each -> next.accept(each.publish.view()));
    }
}
