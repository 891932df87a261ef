package dev.natsbroker.broker.jetstream.partition;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.message.AwaitedSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Lets the publishes for a partition wait while it elects a leader, or while partitions are added. Thread-safe. */
record AwaitedPartition(PartitionHost host, String name, BooleanSupplier isChanging) implements AwaitedSink {
    private static final Duration RETRY = Duration.ofMillis(10);

    /** Below the two seconds that the Java client waits: it can retry after "no responders", but not after a timeout. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(1_800);

    /** Nobody repeats a publish without a reply subject, and an application that has crashed in a change takes time to start again. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Override
    public boolean isAwaited() {
        return isChanging.getAsBoolean() || host.expectsLeader().test(name);
    }

    @Override
    public boolean stallsPublishers() {
        return isChanging.getAsBoolean();
    }

    @Override
    public long nanoTime() {
        return host.clock().nanoTime();
    }

    @Override
    public long waitNanos(boolean isRequest) {
        return (isRequest ? REQUEST_TIMEOUT : TIMEOUT).toNanos();
    }

    @Override
    public void retryLater(Executor thread, Runnable task) {
        Lane control = host.control();
        control.execute(() -> control.timers().after(RETRY.toNanos(), () -> thread.execute(task)));
    }

    @Override
    public void missed(Message message) {
        String account = host.account().name();
        String text = "JetStream: partition '" + account + " > " + name
                + "' has not got a message, because it is missing, not open or without a leader";
        RefusalCause cause = message.hasReply() ? RefusalCause.STREAM_UNAVAILABLE : RefusalCause.PUBLISH_LOST;
        host.log()
                .refused(
                        message.hasReply() ? Level.DEBUG : Level.WARN,
                        cause.of(text).in(account).ofStream(name));
    }
}
