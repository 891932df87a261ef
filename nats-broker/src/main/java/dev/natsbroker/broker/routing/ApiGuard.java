package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Enforces the first rule of {@link IndirectPublishing}, and warns at most once a minute. Thread-safe. */
public final class ApiGuard {
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String account;
    private final ServerLog log;
    private final BrokerClock clock;
    private final AtomicLong warnedNanos;

    /** A guard for messages that are published in {@code account}. */
    public ApiGuard(String account, ServerLog log, BrokerClock clock) {
        this.account = account;
        this.log = log;
        this.clock = clock;
        this.warnedNanos = new AtomicLong(clock.nanoTime() - QUIET_NANOS);
    }

    /** Whether the server may publish to a subject that a user has named. */
    public boolean admits(byte[] subject, int offset, int length) {
        if (!ServerSubjects.isApi(subject, offset, length)) {
            return true;
        }
        refused(subject, offset, length);
        return false;
    }

    /** Reports a schedule that was dropped, because the account that has sent it does not import a subject that it names. */
    void refusedSchedule(String importer, byte[] subject) {
        if (isWarningDue()) {
            log.warn("JetStream: nothing is published for account '" + account
                    + "': a schedule from account '" + importer
                    + "' is dropped, because that does not import " + Subjects.quote(subject)
                    + "; export and import it as a service");
        }
    }

    private boolean isWarningDue() {
        long now = clock.nanoTime();
        long warned = warnedNanos.get();
        return now - warned >= QUIET_NANOS && warnedNanos.compareAndSet(warned, now);
    }

    private void refused(byte[] subject, int offset, int length) {
        if (isWarningDue()) {
            log.warn("JetStream: nothing is published to " + Subjects.quote(subject, offset, length) + " for account '"
                    + account + "', because the server does not use its API for a user;"
                    + " change the republish destination, deliver subject or reply subject that leads there");
        }
    }
}
