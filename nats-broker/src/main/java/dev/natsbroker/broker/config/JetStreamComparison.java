package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares JetStream options for a reload, using nats-server's names and messages. Limits may change, and the server's storage limits may
 * grow. Unlike in nats-server, enabling or disabling JetStream requires a restart.
 */
final class JetStreamComparison {
    private final JetStreamOptions running;
    private final JetStreamOptions wanted;
    private final List<String> reloaded = new ArrayList<>();
    private final FixedOptions fixed;

    JetStreamComparison(JetStreamOptions running, JetStreamOptions wanted, FixedOptions fixed) {
        this.fixed = fixed;
        this.running = running;
        this.wanted = wanted;
    }

    /** Returns the reloadable changes. If JetStream stays disabled, it compares only the options that affect leaf nodes. */
    List<String> compare() {
        fixed("JetStream", JetStreamOptions::enabled);
        fixed("JetStreamExtHint", JetStreamOptions::extensionHint);
        fixed("JsAccDefaultDomain", JetStreamOptions::defaultDomains);
        if (running.enabled() && wanted.enabled()) {
            storeDirectory();
            space();
            settings();
            encryption();
            if (!running.limits().equals(wanted.limits())) {
                reloaded.add("JetStream limits");
            }
        }
        return reloaded;
    }

    private void storeDirectory() {
        if (!Objects.equals(running.storeDirectory(), wanted.storeDirectory())) {
            fixed.reject(wanted.storeDirectory() == null ? "jetstream storage dir" : "jetstream storage directory");
        }
    }

    private void space() {
        String memory = problemOfSpace(running.maxMemoryBytes(), wanted.maxMemoryBytes());
        String file = problemOfSpace(running.maxFileBytes(), wanted.maxFileBytes());
        String problem = memory == null ? file : memory;
        if (problem != null) {
            fixed.reject(problem);
            return;
        }
        grown("max_mem_store", running.maxMemoryBytes(), wanted.maxMemoryBytes());
        grown("max_file_store", running.maxFileBytes(), wanted.maxFileBytes());
    }

    /** A limit determined automatically at startup is fixed, and a limit cannot shrink because streams may have reserved the space. */
    private static @Nullable String problemOfSpace(long before, long after) {
        if (before == after) {
            return null;
        }
        if (before == JetStreamOptions.AUTOMATIC) {
            return "jetstream dynamic max memory and store";
        }
        if (after == JetStreamOptions.AUTOMATIC) {
            return "jetstream max memory and max store";
        }
        return after < before ? "decreasing jetstream max memory and store" : null;
    }

    private void grown(String name, long before, long after) {
        if (before != after) {
            reloaded.add("JetStream " + name + " = " + GoFormat.bytes(after));
        }
    }

    private void settings() {
        fixed("JetStreamDomain", options -> text(options.domain()));
        fixed("SyncInterval", options -> GoFormat.duration(options.syncInterval()));
        fixed("SyncAlways", JetStreamOptions::syncAlways);
        fixed("NoJetStreamStrict", options -> !options.strict());
        fixed("JetStreamUniqueTag", options -> text(options.uniqueTag()));
        fixed("JetStreamRequestQueueLimit", JetStreamOptions::requestQueueLimit);
        fixed("JetStreamInfoQueueLimit", JetStreamOptions::infoQueueLimit);
        fixed("StreamMaxBufferedMsgs", JetStreamOptions::maxBufferedMessages);
        fixed("StreamMaxBufferedSize", JetStreamOptions::maxBufferedBytes);
        fixed("JetStreamElectionTimeout", options -> GoFormat.duration(options.electionTimeout()));
        fixed("JetStreamLanes", JetStreamOptions::lanes);
    }

    private void encryption() {
        fixedSecret("JetStreamKey", EncryptionOptions::key);
        fixedSecret("JetStreamOldKey", EncryptionOptions::previousKey);
        fixed("JetStreamCipher", options -> {
            StoreCipher cipher = options.encryption().cipher();
            return cipher == null ? "" : cipher.text();
        });
    }

    private void fixedSecret(String name, Function<EncryptionOptions, @Nullable String> secret) {
        fixed.compareSecret(name, secret.apply(running.encryption()), secret.apply(wanted.encryption()));
    }

    private void fixed(String name, Function<JetStreamOptions, Object> value) {
        fixed.compare(name, value.apply(running), value.apply(wanted));
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }
}
