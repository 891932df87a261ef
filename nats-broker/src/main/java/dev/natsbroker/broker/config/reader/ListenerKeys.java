package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.ListenOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.ConfigScalars.HostPort;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys common to all listener blocks: {@code listen}, {@code host}, {@code port} and {@code advertise}.
 *
 * @param host receives the address to bind to
 * @param port receives the port
 * @param advertise receives the advertised address; null for the listen address
 */
record ListenerKeys(Consumer<String> host, IntConsumer port, Consumer<@Nullable String> advertise) {

    /** Reads the key if it is a listener key; returns whether it is. */
    boolean read(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "listen" -> listen(ConfigScalars.listen(value));
            case "host", "net" -> host.accept(value.string());
            case "port" -> port.accept(ConfigScalars.port(value, value.integer()));
            case "advertise" -> advertise.accept(ConfigScalars.emptyToNull(value.string()));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void listen(HostPort address) {
        host.accept(hostOrDefault(address.host()));
        port.accept(address.port());
    }

    static String hostOrDefault(String host) {
        return host.isEmpty() ? ListenOptions.DEFAULT_HOST : host;
    }
}
