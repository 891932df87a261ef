package dev.natsbroker.broker.server;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.OptionsDifference;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.UnappliedConfiguration;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.Environment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares the configuration in effect with the wanted one: that of the file, or of a reload that was rejected. It works only when asked.
 * Thread-safe.
 */
final class ConfigurationWatch {
    /** The checks of a start load keys and verify JWTs, which is too slow for each scrape. */
    private static final Duration VERDICT_LIFETIME = Duration.ofSeconds(20);

    private static final ServerLog SILENT = new ServerLog() {
        @Override
        public boolean isEnabled(Level level) {
            return false;
        }

        @Override
        public void write(Level level, String text) {}
    };

    /** @param isOfFile whether it ends when the file is the one in effect again */
    private record Rejection(Moment at, boolean isOfFile) {}

    private record Verdict(@Nullable String digest, Moment at, boolean starts, List<String> needRestart) {}

    private final Environment environment;
    private final @Nullable Function<ConfigFiles, BrokerOptions> reader;
    private final AtomicReference<@Nullable Rejection> rejection = new AtomicReference<>();
    private volatile List<String> deferred = List.of();
    private volatile @Nullable Verdict verdict;
    private volatile boolean hasFile;
    private final ApplicationFiles ofApplication = new ApplicationFiles();

    /** @param reader reads the options as a start would; null if an application has made them, from a file or not */
    ConfigurationWatch(Environment environment, @Nullable Function<ConfigFiles, BrokerOptions> reader) {
        this.environment = environment;
        this.reader = reader;
    }

    /**
     * Called after the start and after each reload.
     *
     * @param needRestart the changes that the reload has accepted and not applied
     */
    void applied(BrokerOptions options, List<String> needRestart) {
        rejection.set(null);
        verdict = null;
        deferred = needRestart;
        if (reader == null) {
            ofApplication.applied(options);
        }
        if (reader != null || options.process().configFile() == null) {
            hasFile = options.process().configFile() != null;
        } else {
            // An application may have read the file from another source, or with variables of its own.
            ConfigurationFile file = read(options);
            hasFile = file != null && file.isInEffect(options);
        }
    }

    /**
     * Checks the files behind an application's reload. The owner of a reader knows all its sources, and checks them itself.
     *
     * @throws IllegalArgumentException if a file that has supplied options is empty now
     */
    void requireFiles(BrokerOptions wanted) {
        if (reader == null) {
            ofApplication.require(wanted);
        }
    }

    /** @param wanted null if the options could not even be read */
    void rejected(@Nullable BrokerOptions wanted, BrokerOptions running) {
        boolean isOfFile = reader != null
                || wanted == null
                || !Objects.equals(
                        wanted.process().configDigest(), running.process().configDigest());
        rejection.set(new Rejection(now(), isOfFile));
        verdict = null;
        // Without the reason, which may quote a secret: whoever has asked for the reload gets it.
        environment.log().refused(ServerLog.Level.DEBUG, RefusalCause.RELOAD_REJECTED.of("A reload was rejected"));
    }

    /** Runs an application's reload, which may fail before it has given the broker any options. */
    void attempt(Runnable reload, BrokerOptions running) {
        Rejection before = rejection.get();
        try {
            reload.run();
        } catch (IllegalArgumentException e) {
            if (reader == null && rejection.compareAndSet(before, before)) {
                rejected(null, running);
            }
            throw e;
        }
    }

    @Nullable
    UnappliedConfiguration compare(BrokerView view) {
        BrokerOptions running = view.options();
        Rejection last = rejection.get();
        ConfigurationFile file = hasFile ? read(running) : null;
        if (file != null && (!file.isInEffect(running) || last != null && last.isOfFile)) {
            UnappliedConfiguration difference = judge(view, file, last == null ? null : last.at);
            if (!file.isInEffect(running) || difference.startFailure() != null) {
                return difference;
            }
            rejection.compareAndSet(last, null);
            last = null;
        }
        if (last != null) {
            return new UnappliedConfiguration(List.of(), last.at, null, List.of());
        }
        return deferred.isEmpty() ? null : new UnappliedConfiguration(List.of(), null, null, deferred);
    }

    private UnappliedConfiguration judge(BrokerView view, ConfigurationFile file, @Nullable Moment rejected) {
        BrokerOptions wanted = file.options();
        if (wanted == null) {
            return new UnappliedConfiguration(file.files(), rejected, file.error(), List.of());
        }
        if (reader == null) { // what the application adds to the file is unknown
            return new UnappliedConfiguration(file.files(), rejected, null, List.of());
        }
        Verdict known = verdict;
        if (known == null
                || !Objects.equals(known.digest, wanted.process().configDigest())
                || known.at.until(now()).compareTo(VERDICT_LIFETIME) > 0) {
            known = verdictOn(wanted, view);
            verdict = known;
        }
        return new UnappliedConfiguration(file.files(), rejected, known.starts ? null : "", known.needRestart);
    }

    private Verdict verdictOn(BrokerOptions wanted, BrokerView view) {
        String digest = wanted.process().configDigest();
        try {
            ReloadedOptions reloaded = new ReloadedOptions(view, wanted);
            BrokerOptions next = ConfigurationCheck.load(
                            reloaded.options(), OperatorOptions.NONE, environment.withLog(SILENT), null)
                    .options();
            List<String> needRestart = new ArrayList<>(reloaded.deferred());
            needRestart.addAll(OptionsDifference.between(view.options(), next).refusedOptions());
            return new Verdict(digest, now(), !renamesStore(view.options(), next), needRestart);
        } catch (IllegalArgumentException e) {
            return new Verdict(digest, now(), false, List.of());
        }
    }

    /** The store of a cluster member is bound to the name of its server. */
    private static boolean renamesStore(BrokerOptions running, BrokerOptions next) {
        return running.hasJetStreamCluster()
                && next.hasJetStreamCluster()
                && running.jetStream().dataDirectory().equals(next.jetStream().dataDirectory())
                && !Objects.equals(
                        running.identity().serverName(), next.identity().serverName());
    }

    private @Nullable ConfigurationFile read(BrokerOptions running) {
        String file = String.valueOf(running.process().configFile());
        return ConfigurationFile.read(
                reader != null
                        ? reader
                        : files -> new ConfigLoader(files, System::getenv, MappingCheck.NONE)
                                .load(file, running)
                                .options());
    }

    private Moment now() {
        return Moment.now(environment.clock());
    }
}
