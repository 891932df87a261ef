package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A NATS client that sends what a test says; each step waits until the broker has dealt with it. */
public final class WireClient implements AutoCloseable {

    private final Socket socket;

    private WireClient(Socket socket) {
        this.socket = socket;
    }

    /** @param fields further fields of CONNECT, each with a comma before it */
    public static WireClient connect(int port, String fields) {
        try {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(Await.LIMIT_MILLIS);
            socket.setTcpNoDelay(true);
            WireClient client = new WireClient(socket);
            client.readLine();
            return client.send("CONNECT {\"verbose\":false,\"pedantic\":false" + fields + "}\r\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Logs in in vain, and waits until the broker has closed the connection. */
    static void connectRejected(int port, String fields) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(Await.LIMIT_MILLIS);
            socket.getOutputStream()
                    .write(("CONNECT {\"verbose\":false" + fields + "}\r\n").getBytes(StandardCharsets.UTF_8));
            socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends operations and waits until the broker has run them and delivered what came of them to this client. */
    public WireClient send(String operations) {
        write(operations + "PING\r\n");
        String line;
        do {
            line = readLine();
        } while (!line.equals("PONG"));
        return this;
    }

    /** Asks for an answer, and waits for it; the answer must have no headers. */
    public String request(String subject, String payload) {
        write("SUB _INBOX.wire 99\r\nPUB " + subject + " _INBOX.wire " + payload.getBytes(StandardCharsets.UTF_8).length
                + "\r\n" + payload + "\r\n");
        String line;
        do {
            line = readLine();
        } while (!line.matches("MSG \\S+ 99 .*"));
        String answer = readLine();
        write("UNSUB 99\r\n");
        return answer;
    }

    /** Sends bytes on which the broker closes the connection, and waits for the end. */
    public void sendLast(String bytes) {
        write(bytes);
        try (socket) {
            socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the broker asks whether this client still lives. */
    public void awaitPing() {
        String line;
        do {
            line = readLine();
        } while (!line.equals("PING"));
    }

    public int port() {
        return socket.getLocalPort();
    }

    private void write(String bytes) {
        try {
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String readLine() {
        StringBuilder line = new StringBuilder();
        try {
            for (int b = socket.getInputStream().read();
                    b != '\n';
                    b = socket.getInputStream().read()) {
                if (b < 0) {
                    throw new AssertionError("The broker closed the connection after: " + line);
                }
                line.append((char) b);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.toString().trim();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
