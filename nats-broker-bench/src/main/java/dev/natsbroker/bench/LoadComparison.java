package dev.natsbroker.bench;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures imports and WebSocket on two NATS servers in alternating rounds: both run at once, one idles while the other is measured, and
 * medians are compared. The main metric is the server's CPU time per message, read from {@code /proc}, which is stable on a noisy machine
 * where throughput is not.
 *
 * <p>Usage: {@code LoadComparison OURS PEER [ROUNDS]}, both executables that take {@code -a}, {@code -p} and {@code -c}.
 */
public final class LoadComparison {
    private static final int WARM_UP_ROUNDS = 3;
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long START_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long TICKS_PER_SECOND = 100;

    private LoadComparison() {}

    /** One server process. */
    private record Server(Process process, int port, int webSocketPort) {
        long cpuNanos() throws IOException {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            long ticks = Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
            return ticks * (TimeUnit.SECONDS.toNanos(1) / TICKS_PER_SECOND);
        }
    }

    /** The result of one run. */
    private record Result(double messagesPerSecond, double cpuNanosPerMessage) {}

    /** Runs the comparison and prints a table. */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 2) {
            throw new IllegalArgumentException("Name two executables: ours, then the one to compare with");
        }
        int rounds = args.length > 2 ? Integer.parseInt(args[2]) : 3;
        List<Server> servers = new ArrayList<>();
        try {
            servers.add(start(args[0]));
            servers.add(start(args[1]));
            System.out.printf(
                    "%-12s%14s%14s%8s%12s%12s%8s%n",
                    "scenario", "ours msg/s", "peer msg/s", "ratio", "ours ns", "peer ns", "ratio");
            for (TenantScenario scenario : TenantScenario.ALL) {
                compare(scenario, servers, rounds);
            }
        } finally {
            servers.forEach(server -> server.process().destroy());
        }
    }

    private static Server start(String executable) throws IOException, InterruptedException {
        int port;
        int webSocketPort;
        try (ServerSocket free = new ServerSocket(0);
                ServerSocket another = new ServerSocket(0)) {
            port = free.getLocalPort();
            webSocketPort = another.getLocalPort();
        }
        List<String> command = new ArrayList<>(List.of(executable, "-a", "127.0.0.1", "-p", String.valueOf(port)));
        Path file = Files.createTempFile("tenants", ".conf");
        file.toFile().deleteOnExit();
        Files.writeString(file, String.format(Locale.ROOT, TenantScenario.CONFIGURATION, webSocketPort));
        command.addAll(List.of("-c", file.toString()));
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        long deadline = System.nanoTime() + START_TIMEOUT_NANOS;
        while (System.nanoTime() < deadline) {
            try (Socket socket = new Socket("127.0.0.1", port)) {
                if (socket.getInputStream().read() == 'I') {
                    return new Server(process, port, webSocketPort);
                }
            } catch (IOException notYet) {
                process.waitFor(20, TimeUnit.MILLISECONDS);
            }
        }
        process.destroy();
        throw new IOException("No answer from " + executable + " on port " + port);
    }

    private static void compare(TenantScenario scenario, List<Server> servers, int rounds) throws IOException {
        List<List<Result>> results = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = 0; round < WARM_UP_ROUNDS + rounds; round++) {
            for (int i = 0; i < servers.size(); i++) {
                Result result = measure(scenario, servers.get(i));
                if (round >= WARM_UP_ROUNDS) {
                    results.get(i).add(result);
                }
            }
        }
        double[] rates =
                results.stream().mapToDouble(list -> median(list, true)).toArray();
        double[] costs =
                results.stream().mapToDouble(list -> median(list, false)).toArray();
        System.out.printf(
                Locale.ROOT,
                "%-12s%,14.0f%,14.0f%8.2f%12.0f%12.0f%8.2f%n",
                scenario.name(),
                rates[0],
                rates[1],
                rates[0] / rates[1],
                costs[0],
                costs[1],
                costs[1] / costs[0]);
    }

    private static Result measure(TenantScenario scenario, Server server) throws IOException {
        long cpuBefore = server.cpuNanos();
        long wallNanos = 0;
        double counted = 0;
        while (wallNanos < ROUND_NANOS) {
            wallNanos += scenario.run(server.port(), server.webSocketPort());
            counted += scenario.counted();
        }
        long cpuNanos = server.cpuNanos() - cpuBefore;
        return new Result(counted / wallNanos * TimeUnit.SECONDS.toNanos(1), cpuNanos / counted);
    }

    private static double median(List<Result> results, boolean rate) {
        double[] sorted = results.stream()
                .mapToDouble(r -> rate ? r.messagesPerSecond() : r.cpuNanosPerMessage())
                .toArray();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}
