package dev.natsbroker.app;

import dev.natsbroker.app.logging.LibraryLog;
import dev.natsbroker.app.process.FirstRequests;
import dev.natsbroker.app.process.IdleHeap;
import dev.natsbroker.app.process.IgnoredSignals;
import dev.natsbroker.app.process.PidFile;
import dev.natsbroker.app.process.PortsFile;
import dev.natsbroker.app.process.ProcessFiles;
import dev.natsbroker.app.process.ProcessSignal;
import dev.natsbroker.app.process.Signals;
import dev.natsbroker.app.process.StartCache;
import dev.natsbroker.broker.BrokerStartException;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LoadedConfig;
import dev.natsbroker.broker.config.LogOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigSources;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.FileKinds;
import dev.natsbroker.broker.runtime.NatsLog;
import dev.natsbroker.broker.text.GoFileError;
import dev.natsbroker.broker.text.UrlSecrets;
import dev.natsbroker.broker.transport.NamelessCertificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a broker as a process, with a pid file, a ports file and signal handlers. Started once, by the main thread; signals arrive on their own
 * threads.
 */
final class ServerProcess {
    private static final int START_GRACE_SECONDS = 5;

    private final OptionsSource source;
    private final Console console;
    private final IntConsumer exit;
    private volatile BrokerOptions base = BrokerOptions.defaults();
    private volatile ConfigSources sources = ConfigSources.NONE;
    /** Null for a server without Spring properties. */
    private volatile @Nullable BaseOptions properties;

    private final Object reloading = new Object();
    private Set<ProcessSignal> ignored = Set.of();
    private volatile @Nullable ProcessLog openedLog;
    private volatile @Nullable NatsBroker broker;
    private volatile @Nullable PortsFile portsFile;
    /** Completed when all listeners are open. The handler of an earlier signal waits for it. */
    private final CompletableFuture<NatsBroker> ready = new CompletableFuture<>();

    /** @param exit exits the process with a status; called when a signal has stopped the broker */
    ServerProcess(OptionsSource source, Console console, IntConsumer exit) {
        this.source = source;
        this.console = console;
        this.exit = exit;
    }

    /**
     * Reads the options and opens the log.
     *
     * @param newBase options that apply where neither flags nor file set a value
     * @param ofBase what those options were read from
     * @return the options to {@link #start} with
     * @throws UnusableOptionsException if the options cannot be read
     */
    BrokerOptions prepare(BrokerOptions newBase, ConfigSources ofBase, Function<NatsLog.Settings, ProcessLog> logs) {
        base = newBase;
        // Must come first: without a handler, these signals terminate the process.
        ignored = Signals.handle(
                signal -> {
                    ready.join();
                    handle(signal);
                },
                ProcessSignal.HUP,
                ProcessSignal.USR1,
                ProcessSignal.USR2);
        LoadedConfig loaded = source.load(newBase);
        sources = ofBase.and(source.sourcesOf(loaded));
        loaded.warnings().forEach(warning -> console.err().println(UrlSecrets.hide(warning)));
        BrokerOptions options = loaded.options();
        ProcessLog log = logs.apply(ServerLogSettings.of(options.log()));
        openedLog = log;
        loaded.notes().forEach(log::warn);
        LibraryLog.directTo(log);
        // Before the server says that it is ready, because a script may stop it right then.
        stopIgnoring(Signals.handle(this::handle, ProcessSignal.INT, ProcessSignal.TERM));
        return options;
    }

    /**
     * Starts the broker; it accepts clients when this returns.
     *
     * @param newProperties what a reload reads besides the file; null for nothing
     * @throws BrokerStartException if the broker cannot start
     */
    void start(BrokerOptions options, @Nullable BaseOptions newProperties) {
        properties = newProperties;
        ProcessLog log = log();
        Path pidFile = options.process().pidFile();
        if (pidFile != null && !writePidFile(pidFile)) {
            exit.accept(1);
        }
        allowNamelessCertificates(options);
        NatsBroker started = NatsBroker.builder()
                .standalone()
                .options(options)
                .log(log)
                .reloadOnRequest(this::reloadOnRequest)
                .optionsReader(this::readAsAStartWould)
                .start();
        broker = started;
        StartCache.ofThisProcess().report(log, options.cluster().port() != 0);
        Path portsFolder = options.process().portsFileDir();
        if (portsFolder != null) {
            writePortsFile(portsFolder, started.view());
        }
        ready.complete(started);
        stopIgnoring(ignored);
        // The launcher ignores SIGHUP, which would otherwise terminate a starting JVM.
        if (ignored.contains(ProcessSignal.HUP)
                && ((source.hasFile() && hasFileChanged()) || (newProperties != null && newProperties.hasChanged()))) {
            reload(broker());
        }
    }

    /** Handles signals that the process inherited as ignored. */
    private void stopIgnoring(Set<ProcessSignal> signals) {
        for (ProcessSignal signal : signals) {
            if (IgnoredSignals.stopIgnoring(signal)) {
                Signals.handle(this::handle, signal);
            }
        }
    }

    /**
     * Runs the startup checks without opening ports, the store or any file for writing.
     *
     * @throws UnusableOptionsException if a server could not start with the options
     */
    static void check(BrokerOptions options) {
        try {
            NatsBroker.builder().options(options).check();
            checkFiles(options, BrokerOptions.defaults());
        } catch (BrokerStartException | IOException e) {
            throw new UnusableOptionsException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Rechecks the files that the options name. The files of the current options are already open. */
    private static void checkFiles(BrokerOptions options, BrokerOptions inForce) throws IOException {
        LogOptions log = options.log();
        if (!Objects.equals(log.logFile(), inForce.log().logFile())
                || !Objects.equals(log.remoteSyslog(), inForce.log().remoteSyslog())) {
            NatsLog.check(ServerLogSettings.of(log));
        }
        if (!Objects.equals(options.process().pidFile(), inForce.process().pidFile())) {
            ProcessFiles.check(options.process());
        }
    }

    /** Allows client certificates without a subject. This affects the whole JVM, which the server owns here. */
    private static void allowNamelessCertificates(BrokerOptions options) {
        if (verifies(options.tls())
                || verifies(options.webSocket().tls())
                || verifies(options.mqtt().tls())
                || verifies(options.console().tls())) {
            NamelessCertificates.allow();
        }
    }

    private static boolean verifies(@Nullable TlsOptions tls) {
        return tls != null && (tls.verify() || tls.verifyAndMap() || tls.verifyOptional());
    }

    private boolean hasFileChanged() {
        try {
            String read = source.load(base).options().process().configDigest();
            return !Objects.equals(read, broker().view().options().process().configDigest());
        } catch (UnusableOptionsException e) {
            return true; // the reload reports the error
        }
    }

    /** What the options in force were read from. */
    ConfigSources sources() {
        return sources;
    }

    /** The log, which exists as soon as the options are known. */
    ProcessLog log() {
        ProcessLog opened = openedLog;
        if (opened == null) {
            throw new IllegalStateException("The log has not been opened");
        }
        return opened;
    }

    /** The broker that was started. */
    NatsBroker broker() {
        NatsBroker started = broker;
        if (started == null) {
            throw new IllegalStateException("The broker has not been started");
        }
        return started;
    }

    /** Waits until the broker has stopped, by a signal or at the end of lame duck mode. */
    void awaitStopped() throws InterruptedException {
        if (broker().options().jetStream().enabled()) {
            FirstRequests.prepare();
        }
        IdleHeap heap = IdleHeap.ofThisProcess();
        while (!broker().awaitStopped(IdleHeap.INTERVAL)) {
            heap.look();
        }
        removePortsFile();
    }

    private void handle(ProcessSignal signal) {
        log().info("Trapped \"" + signal.description() + "\" signal");
        switch (signal) {
            case HUP -> reload(ready.join());
            case USR1 -> log().reopen();
            case USR2 -> ready.join().enterLameDuckMode();
            case TERM -> {
                // A supervisor that started lame duck mode may also send this signal; clients keep the time they were
                // given.
                if (awaitStartOrExit() && !ready.join().view().isLameDuck()) {
                    stop(ready.join());
                }
            }
            case INT -> {
                if (awaitStartOrExit()) {
                    stop(ready.join());
                }
            }
        }
    }

    /** A start that converts a store can take hours, and continues where it was ended. Returns whether the broker has started. */
    private boolean awaitStartOrExit() {
        boolean hasStarted = ready.thenApply(started -> true)
                .completeOnTimeout(false, START_GRACE_SECONDS, TimeUnit.SECONDS)
                .join();
        if (!hasStarted) {
            log().info("Server Exiting before its start is complete");
            exit.accept(0);
        }
        return hasStarted;
    }

    private void stop(NatsBroker running) {
        running.stop();
        removePortsFile();
        exit.accept(0);
    }

    private void reloadOnRequest() {
        String problem = reload(ready.join());
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** Returns null on success, or the reason why nothing was applied, which is also logged. */
    private @Nullable String reload(NatsBroker running) {
        BaseOptions reread = properties;
        if (!source.hasFile() && reread == null) {
            return notReloaded("can only reload config when a file is provided using -c or --config");
        }
        synchronized (reloading) {
            try {
                if (reread == null) {
                    apply(running, base, ConfigSources.NONE);
                } else {
                    reloadProperties(running, reread);
                }
                String digest = running.options().process().configDigest();
                log().info("Reloaded server configuration" + (digest == null ? "" : " (" + digest + ")"));
                return null;
            } catch (IllegalArgumentException e) {
                return notReloaded(
                        e.getMessage() + (e.getCause() instanceof UnusableOptionsException ? lostFiles() : ""));
            }
        }
    }

    /** A lost file can make the reading fail before the files are compared, with an error that does not say what to do. */
    private String lostFiles() {
        List<Path> lost =
                sources.supplying().stream().filter(ServerProcess::isLost).toList();
        return lost.isEmpty() ? "" : "; " + ConfigSources.lossOf(lost);
    }

    private static boolean isLost(Path file) {
        try {
            return !FileKinds.isPipe(file) && Files.readString(file).isBlank();
        } catch (IOException e) {
            return Files.notExists(file);
        }
    }

    private void reloadProperties(NatsBroker running, BaseOptions reread) {
        try {
            reread.reread((newBase, ofBase) -> apply(running, newBase, ofBase));
        } catch (UnusableOptionsException e) {
            // Through the broker, which has a finding until a reload succeeds.
            running.reloadFrom(() -> {
                throw new IllegalArgumentException(e.getMessage(), e);
            });
        }
    }

    private void apply(NatsBroker running, BrokerOptions newBase, ConfigSources ofBase) {
        AtomicReference<ConfigSources> read = new AtomicReference<>(ofBase);
        running.reloadFrom(() -> readForReload(running.options(), newBase, read));
        sources = Objects.requireNonNull(read.get());
        base = newBase;
        try {
            log().reconfigure(ServerLogSettings.of(running.options().log()));
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Changes the broker once it has started, while no reload runs. */
    void betweenReloads(Consumer<NatsBroker> change) {
        NatsBroker running = ready.join();
        synchronized (reloading) {
            change.accept(running);
        }
    }

    /** @param read the sources of the base, to which this adds those of the file */
    private BrokerOptions readForReload(
            BrokerOptions inForce, BrokerOptions newBase, AtomicReference<ConfigSources> read) {
        try {
            LoadedConfig loaded = source.load(newBase);
            read.updateAndGet(source.sourcesOf(loaded)::and).requireFilesOf(sources);
            checkFiles(loaded.options(), inForce); // the broker checks the rest before it changes anything
            loaded.warnings().forEach(log()::warn);
            loaded.notes().forEach(log()::warn);
            allowNamelessCertificates(loaded.options());
            return loaded.options();
        } catch (UnusableOptionsException | IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private BrokerOptions readAsAStartWould(ConfigFiles files) {
        BrokerOptions options = source.read(files, base);
        NatsBroker running = broker;
        try {
            checkFiles(options, running == null ? options : running.options());
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return options;
    }

    private String notReloaded(String problem) {
        log().error("Failed to reload server configuration: " + problem);
        return problem;
    }

    private boolean writePidFile(Path file) {
        try {
            PidFile.write(file);
            return true;
        } catch (IOException e) {
            log().fatal("Could not write pidfile: " + GoFileError.describe("open", file, e));
            return false;
        }
    }

    private void writePortsFile(Path folder, BrokerView view) {
        boolean tls = view.options().tls() != null;
        PortsFile file = new PortsFile(folder);
        try {
            file.add("nats", tls ? "tls" : "nats", view.clientAddress());
            InetSocketAddress monitor = view.monitorAddress();
            if (monitor != null) {
                boolean secure = view.options().monitor().httpsPort() != 0;
                file.add("monitoring", secure ? "https" : "http", monitor);
            }
            ServersView servers = view.servers();
            InetSocketAddress cluster = servers == null ? null : servers.clusterAddress();
            if (cluster != null) {
                boolean secure = view.options().cluster().tls() != null;
                file.add("cluster", secure ? "tls" : "nats", cluster);
            }
            InetSocketAddress webSocket = view.webSocketAddress();
            if (webSocket != null) {
                boolean secure = view.options().webSocket().tls() != null;
                file.add("websocket", secure ? "wss" : "ws", webSocket);
            }
            InetSocketAddress mqtt = view.mqttAddress();
            if (mqtt != null) {
                file.add("mqtt", view.options().mqtt().tls() == null ? "mqtt" : "mqtts", mqtt);
            }
            InetSocketAddress console = view.consoleAddress();
            if (console != null) {
                boolean secure = view.options().consoleTls() != null;
                file.add("console", secure ? "https" : "http", console);
            }
            file.write();
            portsFile = file;
        } catch (IOException e) {
            log().error("Error writing ports file (" + folder + "): " + GoFileError.describe("open", folder, e));
        }
    }

    private void removePortsFile() {
        PortsFile written = portsFile;
        if (written == null) {
            return;
        }
        try {
            written.delete();
        } catch (IOException e) {
            log().error("Error cleaning up ports file: " + e.getMessage());
        }
    }
}
