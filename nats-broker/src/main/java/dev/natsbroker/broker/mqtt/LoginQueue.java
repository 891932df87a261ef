package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.mqtt.store.MqttLoop;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Lets an account's devices on an event loop take turns at the logins that may need an auth callout. If a whole fleet asked at once, the requests
 * would time out in the queue of the service, and NATS clients would wait behind them.
 * The window widens while results come quickly. Owned by that loop.
 */
final class LoginQueue {

    /** The logins of all loops that may be in progress however long they take. */
    private static final int WINDOW_MIN = 8;

    private static final int WINDOW_MAX = 256;

    /** The fraction (1/n) of the authentication timeout in which a result is quick. The window at most doubles before it is seen to be too wide. */
    private static final int QUICK_SHARE = 4;

    /** A device whose CONNECT has arrived. */
    interface Applicant {

        /** It is its turn. */
        void logIn();
    }

    private final MqttLoop loop;
    private final int windowMin;
    private final Runnable onEmpty;
    private final Set<Applicant> waiting = new LinkedHashSet<>();
    private final Map<Applicant, Long> startNanos = new HashMap<>();
    private int window;

    LoginQueue(MqttLoop loop, int loopCount, Runnable onEmpty) {
        this.onEmpty = onEmpty;
        this.loop = loop;
        this.windowMin = Math.max(1, WINDOW_MIN / loopCount);
        this.window = windowMin;
    }

    void add(Applicant applicant) {
        waiting.add(applicant);
        startWaiting();
    }

    boolean isWaiting(Applicant applicant) {
        return waiting.contains(applicant);
    }

    /** The applicant is admitted or closed. */
    void remove(Applicant applicant) {
        waiting.remove(applicant);
        Long start = startNanos.remove(applicant);
        if (start != null) {
            adjustWindow(now() - start);
            loop.execute(this::startWaiting);
        }
        if (waiting.isEmpty() && startNanos.isEmpty()) {
            onEmpty.run();
        }
    }

    private void adjustWindow(long loginNanos) {
        boolean isQuick = loginNanos < loop.options().authTimeout().toNanos() / QUICK_SHARE;
        if (waiting.isEmpty()) {
            window = windowMin;
        } else {
            window = isQuick ? Math.min(WINDOW_MAX, window + 1) : Math.max(windowMin, window - 1);
        }
    }

    private void startWaiting() {
        while (startNanos.size() < window && !waiting.isEmpty()) {
            Applicant next = waiting.iterator().next();
            waiting.remove(next);
            startNanos.put(next, now());
            next.logIn();
        }
    }

    private long now() {
        return loop.clients().clock().nanoTime();
    }
}
