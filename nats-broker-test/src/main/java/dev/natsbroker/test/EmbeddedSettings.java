package dev.natsbroker.test;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.nio.file.Path;
import java.time.Duration;

/** The attributes of {@link EmbeddedNats}. Equal settings produce equivalent brokers. */
record EmbeddedSettings(
        int port, String config, boolean ownLogins, JetStreamStore jetStream, boolean virtualTime, int servers) {
    /** The settings of a broker without an annotation. */
    static final EmbeddedSettings DEFAULT = new EmbeddedSettings(0, "", false, JetStreamStore.MEMORY, false, 1);

    static final String LOCALHOST = "127.0.0.1";

    /** Marker path for in-memory storage; the directory does not exist on any disk. */
    static final Path MEMORY = Path.of("nats-test-in-memory").toAbsolutePath();
    /** Marker path for a temporary directory that is created when the broker starts. */
    static final Path FOLDER = Path.of("nats-test-temporary-folder").toAbsolutePath();

    /** A timeout that no test reaches in virtual time, where the clock jumps while clients respond in real time. */
    private static final Duration NEVER = Duration.ofDays(365);

    static EmbeddedSettings of(EmbeddedNats annotation) {
        return new EmbeddedSettings(
                annotation.port(),
                annotation.config(),
                annotation.ownLogins(),
                annotation.jetStream(),
                annotation.virtualTime(),
                annotation.servers());
    }

    /** Whether an account on the shared broker satisfies these settings. */
    boolean isShareable() {
        return port == 0
                && config.isEmpty()
                && !ownLogins
                && !virtualTime
                && servers == 1
                && jetStream != JetStreamStore.FOLDER;
    }

    /** Builds the broker options; the configuration string takes precedence over the other settings. */
    BrokerOptions options() {
        BrokerOptions base =
                withTime(withStore(local(port), jetStream), virtualTime).build();
        return config.isEmpty() ? base : read(config, base);
    }

    static BrokerOptionsBuilder local(int port) {
        return BrokerOptions.builder().host(LOCALHOST).port(port);
    }

    static BrokerOptionsBuilder withStore(BrokerOptionsBuilder options, JetStreamStore store) {
        return switch (store) {
            case NONE -> options;
            case MEMORY -> options.jetStream(js -> js.enabled(true).storeDirectory(MEMORY));
            case FOLDER -> options.jetStream(js -> js.enabled(true).storeDirectory(FOLDER));
        };
    }

    static BrokerOptionsBuilder withTime(BrokerOptionsBuilder options, boolean virtual) {
        return virtual
                ? options.timing(timing -> timing.pingInterval(NEVER).writeDeadline(NEVER))
                        .authorization(authorization -> authorization.timeout(NEVER))
                        .cluster(cluster -> cluster.timeout(NEVER).pingInterval(NEVER))
                : options;
    }

    static BrokerOptions read(String config, BrokerOptions base) {
        return ConfigLoader.ofProcess(MappingCheck.NONE).loadText(config, base).options();
    }
}
