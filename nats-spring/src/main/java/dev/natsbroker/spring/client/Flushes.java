package dev.natsbroker.spring.client;

import io.nats.client.Connection;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Serializes flushes. jnats allows only a few outstanding pings ({@code maxPingsOut}, 2 by default) and drops the connection if
 * there are more, e.g. when many listeners stop in parallel and each one flushes.
 */
public final class Flushes {
    private static final Map<Connection, Lock> LOCKS = Collections.synchronizedMap(new WeakHashMap<>());

    private Flushes() {}

    /**
     * Waits until the server has processed everything sent so far.
     *
     * @throws TimeoutException if other flushes take longer than {@code limit}, the server does not respond within a further {@code limit}, or
     *     the connection is closed
     */
    public static void flush(Connection connection, Duration limit) throws InterruptedException, TimeoutException {
        Lock turn = awaitTurn(connection, limit);
        try {
            connection.flush(limit);
        } finally {
            turn.unlock();
        }
    }

    /**
     * Runs a call that flushes this connection, once no other flush is in progress.
     *
     * @throws TimeoutException if other flushes take longer than {@code limit}, because the server does not respond
     * @throws Exception any exception of the call
     */
    public static <T> T inTurn(Connection connection, Duration limit, Callable<T> call) throws Exception {
        Lock turn = awaitTurn(connection, limit);
        try {
            return call.call();
        } finally {
            turn.unlock();
        }
    }

    private static Lock awaitTurn(Connection connection, Duration limit) throws InterruptedException, TimeoutException {
        Lock turn = LOCKS.computeIfAbsent(connection, ignored -> new ReentrantLock());
        if (!turn.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException(
                    "Other flushes have been waiting for the server for longer than " + limit.toMillis() + " ms");
        }
        return turn;
    }
}
