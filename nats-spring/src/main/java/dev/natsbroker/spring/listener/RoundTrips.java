package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.client.Flushes;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import org.apiguardian.api.API;

/**
 * Serializes flushes. The client library allows only a few outstanding pings ({@code maxPingsOut}, 2 by default) and drops the connection if
 * there are more, e.g. when many listeners stop in parallel and each one flushes.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class RoundTrips {
    private RoundTrips() {}

    /**
     * Waits until the server has processed everything sent so far.
     *
     * @throws TimeoutException if other flushes take longer than {@code limit}, the server does not respond within a further {@code limit}, or
     *     the connection is closed
     */
    public static void flush(Connection connection, Duration limit) throws InterruptedException, TimeoutException {
        Flushes.flush(connection, limit);
    }

    /**
     * Runs a call that flushes this connection, once no other flush is in progress.
     *
     * @throws TimeoutException if other flushes take longer than {@code limit}, because the server does not respond
     * @throws Exception any exception of the call
     */
    public static <T> T inTurn(Connection connection, Duration limit, Callable<T> call) throws Exception {
        return Flushes.inTurn(connection, limit, call);
    }
}
