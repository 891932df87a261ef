package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Checks an account for pending work. */
final class IdleCheck {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int ANSWER_SECONDS_MAX = 30;

    private final TestBroker broker;
    private final String account;
    private final Settlement settlement;
    private final PublishedLog log;
    private final OutboxWatch outbox;

    IdleCheck(TestBroker broker, String account, PublishedLog log, OutboxWatch outbox) {
        this.log = log;
        this.outbox = outbox;
        this.broker = broker;
        this.account = account;
        this.settlement = new Settlement(broker.cluster());
    }

    void await(Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        List<String> left = left();
        while (!left.isEmpty()) {
            if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError("Expected nothing to be left to do after " + timeout + ", but there is:\n  "
                        + String.join("\n  ", left));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
            left = left();
        }
    }

    /** Describes the pending work, one line per consumer and client. */
    private List<String> left() {
        long published = log.count();
        settlement.await();
        List<String> left = new ArrayList<>();
        Set<String> unserved = new TreeSet<>(new Leaders(broker.cluster()).replicatedStreams(account));
        broker.running().forEach(server -> add(server, unserved, left));
        unserved.forEach(stream -> left.add("stream " + stream + " has no leader"));
        long rows = outbox.waitingRows();
        if (rows > 0) {
            left.add(OutboxWatch.describe(rows));
        } else if (outbox.exists() && log.count() != published) {
            // A row may have left the outbox after its consumer was looked at.
            left.add("messages are still being published");
        }
        return left;
    }

    private void add(NatsBroker server, Set<String> unserved, List<String> left) {
        JetStreamView jetStream = server.view().jetStream();
        JetStreamAccount streams = jetStream == null ? null : jetStream.engine().account(account);
        if (streams != null) {
            for (StreamEntry stream : streams.snapshot()) {
                unserved.remove(stream.name());
                addConsumers(stream, left);
            }
        }
        for (ClientConnection connection : server.view().clients().open()) {
            ClientSnapshot client = connection.snapshot(false);
            long pending = client.traffic().pendingBytes();
            if (client.account().equals(account) && pending > 0) {
                left.add(pending + " bytes wait for client " + client.traffic().id()
                        + (client.name() == null ? "" : " \"" + client.name() + "\"") + ", which is not reading them");
            }
        }
    }

    private static void addConsumers(StreamEntry stream, List<String> left) {
        StreamConsumers consumers = stream.consumers();
        if (consumers == null) {
            left.add("stream " + stream.name() + " is being created");
            return;
        }
        List<ConsumerInfo> infos = consumers.stream()
                .services()
                .lane()
                .ask(() -> consumers.all().stream()
                        .map(consumer -> consumer.info(consumer.config()))
                        .toList())
                .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        for (ConsumerInfo info : infos) {
            if (info.numPending() > 0 || info.numAckPending() > 0) {
                left.add(describe(info));
            }
        }
    }

    private static String describe(ConsumerInfo info) {
        ConsumerConfig config = info.config();
        String receivers = "";
        if (info.paused()) {
            receivers = "; it is paused";
        } else if (config != null && config.isPush()) {
            receivers = info.pushBound() ? "" : "; no client subscribes to " + config.deliverSubject();
        } else if (info.numWaiting() == 0) {
            receivers = "; no client is pulling messages";
        }
        return "consumer " + info.name() + " of stream " + info.stream() + ": " + info.numPending()
                + " messages not delivered, " + info.numAckPending() + " delivered and not acknowledged ("
                + info.numRedelivered() + " of them more than once)" + receivers;
    }
}
