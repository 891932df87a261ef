package dev.natsbroker.bench.spring;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** An ordered log, as an application uses it in the comparison with Kafka. Each method returns when the servers have acknowledged its work. */
interface Log {
    /** The messages of a partitioned log have so many different keys, in turn. */
    int KEYS = 1000;

    /** Like the request threads of a web application. */
    int THREADS = 32;

    void create(String name) throws Exception;

    /** Writes without waiting for acknowledgements, as far as the client allows. */
    void write(String name, int count, byte[] payload) throws Exception;

    /** Writes one message, whose key follows from {@code index}. Thread-safe. */
    void writeAndWait(String name, int index, byte[] payload) throws Exception;

    /** Reads from the start, in batches. Only the part between {@link #beginTiming} and {@link #endTiming} is measured. */
    void read(String name, int count) throws Exception;

    /** Reads from the start, with one call for each message. */
    void readEach(String name, int count) throws Exception;

    /** Forgets what has been read, so that the next reader starts at the first message again. */
    void rewind(String name) throws Exception;

    void delete(String name) throws Exception;

    /** Called when a reader has been set up, and has joined its group. */
    static void beginTiming() {
        System.out.println("begin");
    }

    /** Called when a reader has handled the last message, before its final commit and its shutdown. */
    static void endTiming() {
        System.out.println("end");
    }

    /** Runs the commands on standard input, one on each line, and prints {@code done} after each. */
    default void serve() throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            run(line.split(" ", -1));
            System.out.println("done");
        }
    }

    private void run(String[] words) throws Exception {
        switch (words[0]) {
            case "create" -> create(words[1]);
            case "write" -> write(words[1], Integer.parseInt(words[2]), payload(words[3]));
            case "one" -> writeOneByOne(1, words[1], Integer.parseInt(words[2]), payload(words[3]));
            case "threads" -> writeOneByOne(THREADS, words[1], Integer.parseInt(words[2]), payload(words[3]));
            case "read" -> read(words[1], Integer.parseInt(words[2]));
            case "each" -> readEach(words[1], Integer.parseInt(words[2]));
            case "rewind" -> rewind(words[1]);
            case "delete" -> delete(words[1]);
            default ->
                throw new IllegalArgumentException("The command is '" + words[0]
                        + "', but must be create, write, one, threads, read, each, rewind or delete");
        }
    }

    /** Each thread waits for its acknowledgement before it takes the next message. */
    private void writeOneByOne(int threads, String name, int count, byte[] payload) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> writer = () -> {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                writeAndWait(name, i, payload);
            }
            return true;
        };
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Boolean> each : pool.invokeAll(Collections.nCopies(threads, writer))) {
                each.get();
            }
        } finally {
            pool.shutdown();
        }
    }

    private static byte[] payload(String size) {
        byte[] payload = new byte[Integer.parseInt(size)];
        new Random(1).nextBytes(payload);
        return payload;
    }
}
