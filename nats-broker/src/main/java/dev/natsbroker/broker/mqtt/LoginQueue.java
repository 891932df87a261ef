package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets each account's devices take turns at the logins that may need an auth callout. If a whole fleet asked at once, the requests
 * would time out in the queue of the service, and NATS clients would wait behind them.
 * The window widens while results come quickly. Thread-safe; the lock is taken twice for each login.
 */
final class LoginQueue {

    /** The logins of an account that may be in progress however long they take. */
    private static final int WINDOW_MIN = 8;

    private static final int WINDOW_MAX = 256;

    /** The fraction (1/n) of the authentication timeout in which a result is quick. The window at most doubles before it is seen to be too wide. */
    private static final int QUICK_SHARE = 4;

    /** A device whose CONNECT has arrived. */
    interface Applicant {

        /** Its wait is over. Called on any thread, under the lock. */
        void takeTurn();
    }

    private final BrokerClock clock;
    private final Supplier<BrokerOptions> options;
    private final Object lock = new Object();
    private final Map<String, AccountLogins> accounts = new HashMap<>();

    LoginQueue(BrokerClock clock, Supplier<BrokerOptions> options) {
        this.clock = clock;
        this.options = options;
    }

    /** Returns true if the applicant may log in at once; otherwise it is told when. */
    boolean enter(String account, Applicant applicant) {
        synchronized (lock) {
            return accounts.computeIfAbsent(account, absent -> new AccountLogins())
                    .enter(applicant);
        }
    }

    /** The applicant is admitted or closed. */
    void leave(String account, Applicant applicant) {
        synchronized (lock) {
            AccountLogins logins = accounts.get(account);
            if (logins != null) {
                logins.leave(applicant);
                if (logins.startNanos.isEmpty()) {
                    accounts.remove(account);
                }
            }
        }
    }

    /** Devices wait only while the window is full. */
    private final class AccountLogins {
        private final Set<Applicant> waiting = new LinkedHashSet<>();
        private final Map<Applicant, Long> startNanos = new HashMap<>();
        private int window = WINDOW_MIN;

        boolean enter(Applicant applicant) {
            if (startNanos.size() >= window) {
                waiting.add(applicant);
                return false;
            }
            startNanos.put(applicant, clock.nanoTime());
            return true;
        }

        void leave(Applicant applicant) {
            waiting.remove(applicant);
            Long start = startNanos.remove(applicant);
            if (start != null) {
                adjustWindow(clock.nanoTime() - start);
                startWaiting();
            }
        }

        private void adjustWindow(long loginNanos) {
            boolean isQuick = loginNanos < options.get().authTimeout().toNanos() / QUICK_SHARE;
            if (waiting.isEmpty()) {
                window = WINDOW_MIN;
            } else {
                window = isQuick ? Math.min(WINDOW_MAX, window + 1) : Math.max(WINDOW_MIN, window - 1);
            }
        }

        private void startWaiting() {
            while (startNanos.size() < window && !waiting.isEmpty()) {
                Applicant next = waiting.iterator().next();
                waiting.remove(next);
                startNanos.put(next, clock.nanoTime());
                next.takeTurn();
            }
        }
    }
}
