package dev.natsbroker.broker.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards connections to a port of the loopback interface, and can stop or slow down reading in both directions. Thread-safe. */
final class FreezableLine implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket port;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile CompletableFuture<Boolean> thawed = CompletableFuture.completedFuture(true);
    private volatile boolean isTrickling;

    FreezableLine(int target) {
        try {
            port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            port.setReceiveBufferSize(BUFFER_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.execute(() -> serve(target));
    }

    int port() {
        return port.getLocalPort();
    }

    void freeze() {
        thawed = new CompletableFuture<>();
    }

    /** From now on, carries about 1 MB a second. */
    void trickle() {
        isTrickling = true;
    }

    void thaw() {
        isTrickling = false;
        thawed.complete(true);
    }

    private void serve(int target) {
        try {
            while (true) {
                Socket near = port.accept();
                sockets.add(near);
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.add(far);
                far.setReceiveBufferSize(BUFFER_BYTES);
                threads.execute(() -> copy(near, far));
                threads.execute(() -> copy(far, near));
            }
        } catch (IOException closed) {
            // the test has ended
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.setTcpNoDelay(true);
            for (int count = 0;
                    count >= 0 && thawed.join();
                    count = from.getInputStream().read(buffer)) {
                to.getOutputStream().write(buffer, 0, count);
                if (isTrickling) {
                    LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(count));
                }
            }
            to.shutdownOutput();
        } catch (IOException closed) {
            // a server has stopped
        }
    }

    /** Ends all connections, as the death of a process does. */
    void cut() {
        try {
            port.close();
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cut();
        thaw();
        threads.shutdown();
    }
}
