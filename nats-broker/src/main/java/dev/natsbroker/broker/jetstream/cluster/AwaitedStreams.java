package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.message.AwaitedSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Registers the subjects of all replicated streams as {@linkplain Account#awaited awaited}, so that a publish or a direct get waits
 * while no server subscribes to them. Owned by the control lane.
 */
final class AwaitedStreams {
    private static final byte[] SID = {'0'};
    private static final Duration RETRY = Duration.ofMillis(10);

    /** Below the two seconds that the Java client waits: it can retry after "no responders", but not after a timeout. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(1_800);

    /** Direct gets wait apart from publishes, because replicas serve them without a leader too. */
    private record Key(StreamKey stream, boolean isForGets) {}

    private final ClusterContext cluster;
    private final Elections elections;
    private final Map<Key, AwaitedStream> streams = new HashMap<>();
    private boolean isStopping;

    AwaitedStreams(ClusterContext cluster, Elections elections) {
        this.cluster = cluster;
        this.elections = elections;
    }

    /** Called when accounts may have been added, removed or replaced. */
    void review() {
        cluster.catalog().streams().forEach(stream -> update(stream.key()));
    }

    /** Lets no more direct gets or pulls wait: the lanes that hold them are about to end. */
    void stopGets() {
        isStopping = true;
        review();
    }

    void update(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        String get = "$JS.API.DIRECT.GET." + key.name();
        update(
                new Key(key, false),
                stream,
                stream == null ? List.of() : stream.config().subjects());
        // For the pulls that a leader hands over. It lacks a consumer,
        // so a client's pull for a missing one does not wait.
        String pulls = "$JS.API.CONSUMER.MSG.NEXT." + key.name();
        update(
                new Key(key, true),
                isStopping ? null : stream,
                stream != null && stream.config().allowDirect() ? List.of(pulls, get, get + ".>") : List.of(pulls));
    }

    private void update(Key key, @Nullable StreamRecord stream, List<String> subjects) {
        Account account = stream == null ? null : accountOf(stream);
        AwaitedStream known = streams.get(key);
        if (known != null && known.account != account) {
            streams.remove(key);
            known.follow(null, List.of());
        }
        if (account != null) {
            streams.computeIfAbsent(key, same -> new AwaitedStream(account)).follow(stream, subjects);
        }
    }

    /** Null if the stream has no elections, or accepts no publishes. */
    private @Nullable Account accountOf(StreamRecord stream) {
        JetStreamAccount account = cluster.engine().account(stream.account());
        return account != null && stream.assignment().isReplicated() && !MigrationMark.isOn(stream.config())
                ? account.core()
                : null;
    }

    private final class AwaitedStream implements AwaitedSink {
        private final Account account;
        private List<String> subjects = List.of();
        private List<Subscription> subscriptions = List.of();
        private volatile @Nullable StreamRecord stream;

        AwaitedStream(Account account) {
            this.account = account;
        }

        /** @param changed null if the stream is no longer awaited */
        void follow(@Nullable StreamRecord changed, List<String> wanted) {
            stream = changed;
            if (!wanted.equals(subjects)) {
                List<Subscription> before = subscriptions;
                subjects = wanted;
                subscriptions = wanted.stream()
                        .map(subject -> new Subscription(this, subject.getBytes(StandardCharsets.UTF_8), null, SID))
                        .toList();
                subscriptions.forEach(account.awaited()::add);
                before.forEach(account.awaited()::remove);
            }
        }

        @Override
        public boolean isAwaited() {
            StreamRecord present = stream;
            return present != null
                    && elections.expectsLeaderOf(present.assignment().group());
        }

        @Override
        public long nanoTime() {
            return cluster.clusterClock().nanoTime();
        }

        @Override
        public long waitNanos(boolean isRequest) {
            return cluster.clusterClock()
                    .scaled(isRequest ? REQUEST_TIMEOUT : cluster.forWrites(Elections.TIMEOUT))
                    .toNanos();
        }

        @Override
        public void missed(Message message) {
            StreamRecord present = stream;
            if (present != null) {
                String name = present.config().name();
                String text = "JetStream: stream '" + account.name() + " > " + name
                        + "' has no leader for a message on " + Subjects.quote(message.subjectText());
                RefusalCause cause = message.hasReply() ? RefusalCause.STREAM_UNAVAILABLE : RefusalCause.PUBLISH_LOST;
                cluster.log()
                        .refused(
                                message.hasReply() ? Level.DEBUG : Level.WARN,
                                cause.of(text).in(account.name()).ofStream(name));
            }
        }

        @Override
        public void retryLater(Executor thread, Runnable task) {
            cluster.clusterClock().after(RETRY, thread, task);
        }
    }
}
