package dev.natsbroker.broker.conformance;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** An HTTP proxy that tunnels to one port of the loopback interface, whatever it is asked for. Thread-safe. */
final class LoopbackProxy implements AutoCloseable {
    private final ServerSocket port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean isReading = true;

    LoopbackProxy(int target) throws IOException {
        threads.execute(() -> serve(target));
    }

    /** The block of a remote that leads here. */
    String conf() {
        return "proxy { url: 'http://127.0.0.1:" + port.getLocalPort() + "', timeout: '60s' }";
    }

    /** The bytes of both directions. */
    long bytes() {
        return bytes.get();
    }

    void stopReading() {
        isReading = false;
    }

    private void serve(int target) {
        try {
            while (true) {
                Socket near = port.accept();
                sockets.add(near);
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.add(far);
                RawClient client = RawClient.of(near);
                while (!client.readLine().isEmpty()) {
                    // the request does not matter
                }
                client.send("HTTP/1.1 200 OK\r\n\r\n");
                threads.execute(() -> copy(near, far));
                threads.execute(() -> copy(far, near));
            }
        } catch (IOException closed) {
            // the test has ended
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[1 << 16];
        try {
            to.setTcpNoDelay(true);
            while (isReading) {
                int count = from.getInputStream().read(buffer);
                if (count < 0) {
                    to.shutdownOutput();
                    return;
                }
                bytes.addAndGet(count);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException closed) {
            // a server has stopped
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdown();
    }
}
