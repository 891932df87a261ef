package dev.natsbroker.broker.jetstream.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Forwards connections to a port of the loopback interface, with a delay in each direction. Thread-safe. */
final class DelayedLink implements AutoCloseable {
    private final ServerSocket port = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService readers = Executors.newCachedThreadPool();
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    private volatile long delayNanos;
    private volatile String mark = "";

    DelayedLink(int target) throws IOException {
        readers.execute(() -> serve(target));
    }

    int port() {
        return port.getLocalPort();
    }

    /** It must not shrink, or later bytes would overtake earlier ones. */
    void roundTrip(Duration roundTrip) {
        delayNanos = roundTrip.toNanos() / 2;
    }

    /** Delays only the connections that carry {@code text} from now on, as if they were busy. */
    void roundTripOf(String text, Duration roundTrip) {
        mark = text;
        roundTrip(roundTrip);
    }

    private void serve(int target) {
        try {
            while (true) {
                Socket near = port.accept();
                sockets.add(near);
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.add(far);
                readers.execute(() -> copy(near, far));
                readers.execute(() -> copy(far, near));
            }
        } catch (IOException closed) {
            // the test has ended
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[1 << 16];
        boolean isMarked = false;
        try (to) {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                byte[] bytes = Arrays.copyOf(buffer, count);
                long delay = delayNanos;
                isMarked |= delay > 0 && new String(bytes, StandardCharsets.ISO_8859_1).contains(mark);
                writer.schedule(() -> write(to, bytes), isMarked ? delay : 0, TimeUnit.NANOSECONDS);
            }
        } catch (IOException | RejectedExecutionException closed) {
            // a server has stopped, or the test has ended
        }
    }

    private static void write(Socket to, byte[] bytes) {
        try {
            to.getOutputStream().write(bytes);
        } catch (IOException closed) {
            // its reader notices
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        readers.shutdown();
        writer.shutdownNow();
    }
}
