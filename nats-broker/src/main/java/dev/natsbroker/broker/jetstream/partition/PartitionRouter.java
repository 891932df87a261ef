package dev.natsbroker.broker.jetstream.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.stream.message.Stamp;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.routing.PartitionSink;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.RoutedSubjects;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes the publishes to one partitioned stream on this server. Owned by the control lane; the methods of the sink are thread-safe. */
final class PartitionRouter implements PartitionSink {
    private static final byte[] SID = {'0'};
    private static final byte[] MESSAGE_ID = "Nats-Msg-Id:".getBytes(UTF_8);

    /** Twice the time in which a running application notices new partitions. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(10);

    private enum Phase {
        /** A parent has switched, and some partitions are not open. */
        OPENING,
        /** All are open, which their leaders and the applications may not know yet. */
        SETTLING,
        STEADY
    }

    private final PartitionHost host;
    private final String whole;
    private final Map<String, Subscription> subjects = new HashMap<>();
    private final Map<String, Subscription> newPrefixes = new HashMap<>();
    private final Map<String, Subscription> awaited = new HashMap<>();
    private volatile PartitionLayout layout;
    private volatile Phase phase = Phase.STEADY;
    private volatile boolean hasFirstCount;
    private Timers.@Nullable Timer settling;

    PartitionRouter(PartitionHost host, Partition described) {
        this.host = host;
        this.whole = described.whole();
        this.layout = new PartitionLayout(described);
    }

    void follow(Partition described, boolean areAllOpen) {
        PartitionLayout next = described.equals(layout.described()) ? layout : new PartitionLayout(described);
        if (!areAllOpen) {
            host.control().timers().cancel(settling);
            phase = Phase.OPENING;
        } else if (phase == Phase.OPENING) {
            phase = Phase.SETTLING;
            settling = host.control().timers().after(SETTLING_TIME.toNanos(), this::settle);
        }
        hasFirstCount = described.formerCounts().equals(List.of(0));
        keep(
                next.partitions().toList(),
                awaited,
                host.account().awaited(),
                this::awaiting); // before a message is sent there
        layout = next;
        subscribe();
    }

    private void settle() {
        phase = Phase.STEADY;
        subscribe();
    }

    private boolean isChanging() {
        return phase != Phase.STEADY;
    }

    private Subscription awaiting(String partition) {
        return new Subscription(
                new AwaitedPartition(host, partition, this::isChanging),
                RoutedSubjects.publishesOf(partition).getBytes(UTF_8),
                null,
                SID);
    }

    private void subscribe() {
        listenTo(
                layout.subjectsWithoutPartition().toList(),
                isChanging() ? layout.prefixedSubjects().toList() : List.of());
    }

    private void listenTo(List<String> wanted, List<String> prefixed) {
        account()
                .captured()
                .ofStream(
                        whole + "-*",
                        Stream.concat(wanted.stream(), prefixed.stream()).toList(),
                        layout.described().config().allowMsgSchedules());
        keep(wanted, subjects, account().interest(), subject -> memberOn(subject, this));
        keep(prefixed, newPrefixes, account().interest(), subject -> memberOn(subject, new NewPrefix()));
    }

    private Subscription memberOn(String subject, PartitionSink sink) {
        return new Subscription(sink, subject.getBytes(UTF_8), (host.groupPrefix() + whole).getBytes(UTF_8), SID);
    }

    /** Adds before it removes, so that no publish is missed when a subject is widened. */
    private static void keep(
            List<String> wanted,
            Map<String, Subscription> present,
            Interest interest,
            Function<String, Subscription> create) {
        Set<String> outdated = new HashSet<>(present.keySet());
        for (String key : wanted) {
            outdated.remove(key);
            if (!present.containsKey(key)) {
                interest.add(present.computeIfAbsent(key, create));
            }
        }
        outdated.forEach(key -> interest.remove(Objects.requireNonNull(present.remove(key))));
    }

    void close() {
        host.control().timers().cancel(settling);
        phase = Phase.STEADY;
        listenTo(List.of(), List.of());
        keep(List.of(), awaited, host.account().awaited(), this::awaiting);
    }

    @Override
    public Account account() {
        return host.account();
    }

    /**
     * A producer that notices the change asks the parent for each unacknowledged message, and sends it again if the parent lacks it. A copy that the
     * server has routed would then be a duplicate. So would a repeat that only the parent can recognize, by its number.
     */
    @Override
    public boolean refuses(Message message) {
        byte[] bytes = message.buffer();
        if (!Stamp.isAt(bytes, message.replyOffset(), message.replyLength())) {
            return false;
        }
        return (hasFirstCount && isChanging())
                || !layout.hasOwnSubject(message)
                || (Stamp.isRepeatAt(bytes, message.replyOffset() + message.replyLength())
                        && HeaderLines.find(
                                        bytes,
                                        message.bodyOffset(),
                                        message.bodyOffset() + message.headersLength(),
                                        MESSAGE_ID)
                                < 0);
    }

    @Override
    public boolean address(Message published, OutboundMessage routed) {
        return layout.address(published, routed);
    }

    /**
     * An application may use the new prefixes before their partitions are open. Its core publishes then wait too, behind its earlier ones. Other
     * servers are not told, because they would also send requests here.
     */
    private final class NewPrefix implements PartitionSink {
        @Override
        public Account account() {
            return host.account();
        }

        @Override
        public boolean isAnnounced() {
            return false;
        }

        @Override
        public boolean takes(Message message) {
            return !message.hasReply();
        }

        @Override
        public boolean refuses(Message message) {
            return false;
        }

        @Override
        public boolean address(Message published, OutboundMessage routed) {
            return layout.address(published, routed);
        }
    }
}
