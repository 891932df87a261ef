package dev.natsbroker.app.training;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Generates a few seconds of loopback traffic for the profile in the startup cache, from which the JVM knows at the first message which code
 * is hot and how to compile it. All deliveries of a phase have the same length, so receivers only count bytes.
 */
final class TrainingLoad {
    private static final int BLOCK_MESSAGES = 256;
    private static final int WINDOW = 64;
    private static final int REQUEST_ROUNDS = 1_000;

    private final InetSocketAddress publishers;
    private final InetSocketAddress subscribers;
    private int probes;

    /** Publishers and subscribers may connect to different servers of a cluster. */
    TrainingLoad(InetSocketAddress publishers, InetSocketAddress subscribers) {
        this.publishers = publishers;
        this.subscribers = subscribers;
    }

    void run() throws IOException {
        ExecutorService receivers = Executors.newCachedThreadPool();
        try {
            publish("load.nobody", 16, 8_000, List.of(), receivers);
            publish("load.nobody", 128, 8_000, List.of(), receivers);
            publish("one", 16, 100, List.of(""), receivers);
            publish("load.of.a.longer.subject.than.most", 16, 100, List.of(""), receivers);
            publish("load.1", 128, 4_000, List.of(""), receivers);
            publish("load.large", 4096, 200, List.of(""), receivers);
            publish("load.many", 128, 800, List.of("", "", "", "", "", "", "", ""), receivers);
            publish("load.queue", 128, 2_000, List.of("workers "), receivers);
            request(receivers);
        } finally {
            receivers.shutdownNow();
        }
    }

    /** Publishes blocks of messages to one subscriber for each queue prefix, and waits until they have received them. */
    private void publish(String subject, int size, int blocks, List<String> queues, ExecutorService receivers)
            throws IOException {
        long deliveryLength = ("MSG " + subject + " 1 " + size + "\r\n").length() + size + 2L;
        List<Socket> sockets = new ArrayList<>();
        List<CompletableFuture<Void>> done = new ArrayList<>();
        try (Socket publisher = connect(publishers, "")) {
            for (String queue : queues) {
                Socket subscriber = connect(subscribers, "SUB " + subject + " " + queue + "1\r\n");
                sockets.add(subscriber);
                done.add(CompletableFuture.runAsync(
                        () -> skip(subscriber, deliveryLength * BLOCK_MESSAGES * blocks), receivers));
            }
            awaitInterest();
            byte[] block = block("PUB " + subject + " " + size + "\r\n" + "x".repeat(size) + "\r\n", BLOCK_MESSAGES);
            block[0] = 'p'; // vary the control lines
            for (int i = 0; i < blocks; i++) {
                publisher.getOutputStream().write(block);
            }
            done.forEach(CompletableFuture::join);
            barrier(publisher);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Sends requests in windows, each in its own packet, to a responder that replies to every request it has read. */
    private void request(ExecutorService receivers) throws IOException {
        String delivery = "MSG load.service 1 _INBOX.load 2\r\nhi\r\n";
        String answer = "MSG _INBOX.load 1 2\r\nok\r\n";
        byte[] request = block("PUB load.service _INBOX.load 2\r\nhi\r\n", 1);
        byte[] answers = block("PUB _INBOX.load 2\r\nok\r\n", WINDOW);
        try (Socket responder = connect(subscribers, "SUB load.service 1\r\n");
                Socket requester = connect(publishers, "SUB _INBOX.load 1\r\n")) {
            awaitInterest();
            CompletableFuture<Void> responding = CompletableFuture.runAsync(
                    () -> {
                        for (int i = 0; i < REQUEST_ROUNDS; i++) {
                            skip(responder, (long) delivery.length() * WINDOW);
                            write(responder, answers);
                        }
                    },
                    receivers);
            for (int i = 0; i < REQUEST_ROUNDS; i++) {
                for (int sent = 0; sent < WINDOW; sent++) {
                    write(requester, request);
                }
                skip(requester, (long) answer.length() * WINDOW);
            }
            responding.join();
        }
    }

    /** Interest propagates in order, so the publishers' server knows all subscriptions once it knows a later one. */
    private void awaitInterest() throws IOException {
        String subject = "load.probe." + ++probes;
        try (Socket subscriber = connect(subscribers, "SUB " + subject + " 1\r\n");
                Socket publisher = connect(publishers, "")) {
            while (subscriber.getInputStream().available() == 0) {
                write(publisher, block("PUB " + subject + " 0\r\n\r\n", 1));
                barrier(publisher);
            }
        }
    }

    private static Socket connect(InetSocketAddress address, String subscribe) throws IOException {
        Socket socket = TrainingSockets.connect(address);
        write(
                socket,
                ("CONNECT {\"verbose\":false,\"pedantic\":false}\r\n" + subscribe).getBytes(StandardCharsets.US_ASCII));
        barrier(socket);
        return socket;
    }

    /** Waits for the PONG to a PING, which proves that everything before it was processed. */
    private static void barrier(Socket socket) throws IOException {
        write(socket, "PING\r\n".getBytes(StandardCharsets.US_ASCII));
        StringBuilder received = new StringBuilder();
        while (received.indexOf("PONG\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new IOException("the server closed the connection after: " + received);
            }
            received.append((char) next);
        }
    }

    private static byte[] block(String message, int count) {
        return message.repeat(count).getBytes(StandardCharsets.US_ASCII);
    }

    private static void write(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void skip(Socket socket, long count) {
        try {
            InputStream in = socket.getInputStream();
            byte[] buffer = new byte[64 << 10];
            for (long left = count; left > 0; ) {
                int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (read < 0) {
                    throw new IOException("the server closed the connection with " + left + " bytes to come");
                }
                left -= read;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
