package dev.natsbroker.broker.transport;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP proxy that leads every CONNECT to one port of the loopback interface, whatever host it names. */
public final class TunnelingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final int target;

    public TunnelingProxy(int target) throws IOException {
        this.target = target;
        start(this::acceptAll);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** The first line of each request. */
    public List<String> requests() {
        return requests;
    }

    private void acceptAll() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            start(() -> serve(client));
        }
    }

    private void serve(Socket client) throws IOException {
        try (client;
                Socket server = new Socket(listener.getInetAddress(), target)) {
            requests.add(readHead(client.getInputStream()).split("\r\n", -1)[0]);
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            start(() -> {
                server.getInputStream().transferTo(client.getOutputStream());
                client.shutdownOutput();
            });
            client.getInputStream().transferTo(server.getOutputStream());
        }
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the request ends after: " + head);
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // one side has ended
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
