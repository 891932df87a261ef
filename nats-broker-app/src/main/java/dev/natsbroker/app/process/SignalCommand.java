package dev.natsbroker.app.process;

import dev.natsbroker.broker.runtime.SavedText;
import dev.natsbroker.broker.text.NativeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Executes {@code --signal <command>[=<pid or pid file>]}, which sends a signal to a running server. */
public final class SignalCommand {
    private static final Pattern APPLICATION_JAR = Pattern.compile("(.*/)?nats-broker-app-[^/]*\\.jar");

    private final String mainClass;
    private final boolean hasSignals;

    /** @param mainClass the main class of a server process that was not started from a jar */
    public SignalCommand(String mainClass) {
        this(mainClass, ProcessHandle.current().supportsNormalTermination());
    }

    /** @param hasSignals false on Windows, where a process can only be killed */
    SignalCommand(String mainClass, boolean hasSignals) {
        this.mainClass = mainClass;
        this.hasSignals = hasSignals;
    }

    /**
     * Sends the signal.
     *
     * @param argument the flag's value, such as {@code reload} or {@code stop=/run/nats.pid}
     * @return null if the signal was sent, otherwise an error message
     */
    public @Nullable String run(String argument) {
        int equals = argument.indexOf('=');
        String command = equals < 0 ? argument : argument.substring(0, equals);
        String target = equals < 0 ? "" : argument.substring(equals + 1);
        if (!hasSignals) {
            return "cannot send the signal \"" + command + "\": this system has no POSIX signals. Stop the server with"
                    + " Ctrl-C or taskkill /F /PID <pid>; reload it by a request to $SYS.REQ.SERVER.<id>.RELOAD";
        }
        try {
            long pid = target.isEmpty() ? onlyServer() : pidOf(target);
            Optional<ProcessSignal> signal = ProcessSignal.ofCommand(command);
            if (signal.isEmpty()) {
                return "unknown signal \"" + command + "\"";
            }
            return send(signal.get(), command, pid);
        } catch (NoTargetException e) {
            return e.getMessage();
        }
    }

    private static @Nullable String send(ProcessSignal signal, String command, long pid) {
        if (ProcessHandle.of(pid).isEmpty()) {
            return "\nsignal \"" + command + "\" " + pid + ": no such process";
        }
        try {
            // Uses the shell builtin, because minimal systems such as container images have no kill executable.
            Process kill = new ProcessBuilder("sh", "-c", "kill -s \"$0\" \"$1\"", signal.name(), Long.toString(pid))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return kill.waitFor() == 0 ? null : "\nsignal \"" + command + "\" " + pid + ": " + output;
        } catch (IOException e) {
            return "\nsignal \"" + command + "\" " + pid + ": " + e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "\nsignal \"" + command + "\" " + pid + ": interrupted";
        }
    }

    private static long pidOf(String target) throws NoTargetException {
        String text = target;
        if (Files.isRegularFile(NativeText.path(target))) {
            try {
                byte[] saved = Files.readAllBytes(Path.of(target));
                text = new String(SavedText.toUtf8(saved), StandardCharsets.UTF_8).strip();
            } catch (IOException e) {
                throw new NoTargetException("open " + target + ": " + e.getMessage());
            }
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new NoTargetException("invalid pid: " + text);
        }
    }

    private long onlyServer() throws NoTargetException {
        long self = ProcessHandle.current().pid();
        List<Long> servers = ProcessHandle.allProcesses()
                .filter(process -> process.pid() != self && isServer(process))
                .map(ProcessHandle::pid)
                .sorted()
                .toList();
        if (servers.isEmpty()) {
            throw new NoTargetException("no nats-server processes running");
        }
        if (servers.size() > 1) {
            throw new NoTargetException("multiple nats-server processes running:\n"
                    + servers.stream().map(String::valueOf).collect(Collectors.joining("\n")));
        }
        return servers.get(0);
    }

    private boolean isServer(ProcessHandle process) {
        String executable = process.info().command().orElse("");
        if (executable.endsWith("/nats-server")) {
            return true;
        }
        return executable.endsWith("/java")
                && isServer(List.of(process.info().arguments().orElse(new String[0])));
    }

    /** Whether these JVM arguments run the application, rather than just mention it. */
    boolean isServer(List<String> arguments) {
        int jar = arguments.indexOf("-jar");
        if (jar >= 0 && jar + 1 < arguments.size()) {
            return APPLICATION_JAR.matcher(arguments.get(jar + 1)).matches();
        }
        return arguments.contains(mainClass);
    }

    /** Thrown when there is no process to signal. */
    private static final class NoTargetException extends Exception {
        private static final long serialVersionUID = 1L;

        NoTargetException(String message) {
            super(message);
        }
    }
}
