package dev.natsbroker.broker.replication.ratis;

/**
 * The lease that one follower grants its leader with each reply: from the time of the request, for as long as both their election timeouts
 * allow. Written by the worker; any thread reads.
 */
final class FollowerLease {
    /** Call ids are the time since this epoch, so that a reply reveals when its request was sent. */
    private static final long CALL_EPOCH_NANOS = System.nanoTime();

    private final long leaseNanosMax;
    private long lastCall;
    private long answeredCall;
    private volatile long end;
    private volatile long lateNanos;

    /** @param leaseNanosMax the leader's own lease */
    FollowerLease(long leaseNanosMax) {
        this.leaseNanosMax = leaseNanosMax;
    }

    private static long now() {
        return System.nanoTime() - CALL_EPOCH_NANOS;
    }

    /** The id for a request that is sent now. */
    long nextCall() {
        lastCall = Math.max(lastCall + 1, now());
        return lastCall;
    }

    /** A reply that has waited for the disk may come after that to a later heartbeat. */
    void answered(AppendReply answer) {
        if (answer.call() > answeredCall) {
            answeredCall = answer.call();
            end = answeredCall + Math.min(answer.leaseNanos(), leaseNanosMax);
            long now = now();
            lateNanos = now < end ? 0 : now - answeredCall;
        }
    }

    /** How much less than the leader's own lease is left of this one. */
    long shortfallNanos() {
        return leaseNanosMax - (end - now());
    }

    /** The round trip of the latest request if its reply has come too late to grant a lease; otherwise 0. */
    long lateNanos() {
        return lateNanos;
    }
}
