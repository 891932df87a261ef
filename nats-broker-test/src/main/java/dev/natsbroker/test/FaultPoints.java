package dev.natsbroker.test;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.PackWriter;
import dev.natsbroker.broker.message.PausableSender;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Requester;
import dev.natsbroker.broker.transport.ChannelInterceptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The fault injection points of a test broker, and the faults that are currently active. Thread-safe. */
final class FaultPoints {
    /** A fault that affects the connections of one account, with its hit count. Compared by identity. */
    static final class AccountFault {
        private final String account;
        private final AtomicInteger hits = new AtomicInteger();

        private AccountFault(String account) {
            this.account = account;
        }

        void hit() {
            hits.incrementAndGet();
        }

        int hits() {
            return hits.get();
        }
    }

    private static final int LOOP_SECONDS_MAX = 30;

    private final Set<ChannelFaults> channels = ConcurrentHashMap.newKeySet();
    private final List<AccountFault> silent = new CopyOnWriteArrayList<>();
    private final List<AccountFault> refused = new CopyOnWriteArrayList<>();
    private final List<LostAcks> lostAcks = new CopyOnWriteArrayList<>();
    private final AckRuns ackRuns = new AckRuns();

    // ---- connections ----

    ChannelInterceptor ofChannels() {
        return (channel, client) -> {
            ChannelFaults faults = new ChannelFaults(this, client);
            channel.pipeline().addFirst("faults", faults);
            channels.add(faults);
            channel.closeFuture().addListener(end -> channels.remove(faults));
        };
    }

    /** Starts withholding responses from the clients of an account; the result counts them. */
    AccountFault silence(String account) {
        AccountFault fault = new AccountFault(account);
        silent.add(fault);
        return fault;
    }

    void speak(AccountFault fault) {
        silent.remove(fault);
        channels.forEach(channel -> channel.releaseLater());
    }

    /** The fault that withholds responses from the account's clients; null if there is none. */
    @Nullable
    AccountFault silenceOf(String account) {
        return first(silent, account);
    }

    /** Starts rejecting connections to an account; the result counts them. */
    AccountFault refuse(String account) {
        List<CompletableFuture<Void>> admitting = new ArrayList<>();
        channels.forEach(channel -> admitting.add(channel.admitLater()));
        CompletableFuture.allOf(admitting.toArray(CompletableFuture[]::new))
                .orTimeout(LOOP_SECONDS_MAX, TimeUnit.SECONDS)
                .join(); // before the fault takes effect, so that existing connections are exempt
        AccountFault fault = new AccountFault(account);
        refused.add(fault);
        return fault;
    }

    void admit(AccountFault fault) {
        refused.remove(fault);
    }

    /** The fault that rejects new connections to the account; null if there is none. */
    @Nullable
    AccountFault refusalOf(String account) {
        return first(refused, account);
    }

    private static @Nullable AccountFault first(List<AccountFault> faults, String account) {
        for (AccountFault fault : faults) {
            if (fault.account.equals(account)) {
                return fault;
            }
        }
        return null;
    }

    boolean areConnectionsFine() {
        return silent.isEmpty() && refused.isEmpty();
    }

    // ---- acknowledgements ----

    void lose(LostAcks acks) {
        lostAcks.add(acks);
    }

    void loseNoMore(LostAcks acks) {
        lostAcks.remove(acks);
        if (lostAcks.isEmpty()) {
            ackRuns.forgetAll();
        }
    }

    JetStreamInterceptor ofJetStream() {
        return new JetStreamInterceptor() {
            @Override
            public LaneReceiver receiver(LaneReceiver receiver) {
                return new LosingReceiver(receiver);
            }

            @Override
            public AccountPublishers publishers(AccountPublishers publishers) {
                return new LosingPublishers(publishers);
            }
        };
    }

    private @Nullable Message whatIsLeftOf(Message ack) {
        Message left = ack;
        for (LostAcks each : lostAcks) {
            left = left == null ? null : each.filter(left);
        }
        return left;
    }

    private boolean isLost(String account, OutboundMessage message) {
        for (LostAcks each : lostAcks) {
            if (each.takes(account, message)) {
                return true;
            }
        }
        return false;
    }

    /** Drops acknowledgements on their way to consumers. */
    private final class LosingReceiver implements LaneReceiver {
        private final LaneReceiver receiver;

        LosingReceiver(LaneReceiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public void receive(Message message) {
            if (lostAcks.isEmpty()) {
                receiver.receive(message);
                return;
            }
            ackRuns.published(message);
            Message left = whatIsLeftOf(message);
            if (left != null) {
                receiver.receive(left);
            }
        }

        @Override
        public boolean refused(Message message) {
            return receiver.refused(message);
        }
    }

    /** Drops publish acknowledgements on their way to publishers. */
    private final class LosingPublishers implements AccountPublishers {
        private final AccountPublishers publishers;

        LosingPublishers(AccountPublishers publishers) {
            this.publishers = publishers;
        }

        @Override
        public Publisher of(Account account) {
            return new LosingPublisher(account.name(), publishers.of(account));
        }

        @Override
        public void sweep() {
            publishers.sweep();
        }

        @Override
        public void flush() {
            publishers.flush();
        }
    }

    private final class LosingPublisher implements Publisher {
        private final String account;
        private final Publisher publisher;

        LosingPublisher(String account, Publisher publisher) {
            this.account = account;
            this.publisher = publisher;
        }

        @Override
        public int publish(OutboundMessage message) {
            if (lostAcks.isEmpty()) {
                return publisher.publish(message);
            }
            int receivers = 0;
            for (OutboundMessage single : ackRuns.split(message)) {
                receivers = isLost(account, single) ? 1 : publisher.publish(single);
            }
            return receivers;
        }

        @Override
        public @Nullable PackWriter openPack(byte[] subject, byte[] ackPrefix, long bytesMax) {
            return publisher.openPack(subject, ackPrefix, bytesMax);
        }

        @Override
        public void showToClients(byte[] subject, Supplier<OutboundMessage> message) {
            publisher.showToClients(subject, message);
        }

        @Override
        public boolean hasInterest(byte[] subject, int offset, int length) {
            return publisher.hasInterest(subject, offset, length);
        }

        @Override
        public boolean hasLiteralInterest(byte[] subject, byte @Nullable [] queue) {
            return publisher.hasLiteralInterest(subject, queue);
        }

        @Override
        public boolean hasInterest(byte[] subject, byte[] queue) {
            return publisher.hasInterest(subject, queue);
        }

        @Override
        public long room(byte[] subject, Runnable onRoom) {
            return publisher.room(subject, onRoom);
        }

        @Override
        public @Nullable Requester requesterOf(Message request) {
            return publisher.requesterOf(request);
        }

        @Override
        public long denials() {
            return publisher.denials();
        }

        @Override
        public @Nullable String sizeDenial() {
            return publisher.sizeDenial();
        }

        @Override
        public long takeStallNanos() {
            return publisher.takeStallNanos();
        }

        @Override
        public @Nullable PausableSender sendFor(@Nullable PausableSender sender) {
            return publisher.sendFor(sender);
        }
    }
}
