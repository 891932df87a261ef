package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.Option;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What an option means if that can be written in several ways: it follows another option by default, or is a list in any order. */
final class EffectiveValues {

    private EffectiveValues() {}

    /** Whether the option is one of these, and means the same in both. */
    static boolean areEqual(Option<?> option, BrokerOptions running, BrokerOptions wanted) {
        Object before = of(option, running);
        return before != null && before.equals(of(option, wanted));
    }

    private static @Nullable Object of(Option<?> option, BrokerOptions options) {
        return switch (option.key()) {
            case "system_account" -> options.effectiveSystemAccount();
            case "max_connect_line" -> LimitKeys.maxConnectLine(options);
            case "console.host" -> options.consoleHost();
            case "websocket.authorization.timeout" -> options.webSocket().authTimeout(options);
            case "mqtt.authorization.timeout" -> options.mqtt().authTimeout(options);
            case "gateway.authorization.timeout", "leafnodes.authorization.timeout" ->
                Objects.requireNonNullElse(options.get(option), BrokerOptions.DEFAULT_AUTH_TIMEOUT);
            case "gateway.write_deadline", "leafnodes.write_deadline" ->
                Objects.requireNonNullElse(options.get(option), options.timing().writeDeadline());
            case "websocket.ping_interval" ->
                Objects.requireNonNullElse(options.get(option), options.timing().pingInterval());
            case "websocket.allowed_origins" -> Set.copyOf(options.get(WebSocketKeys.ALLOWED_ORIGINS));
            case "leafnodes.authorization.users" -> Set.copyOf(options.get(LeafNodeKeys.USERS));
            case "operator" -> Set.copyOf(options.get(OperatorKeys.OPERATORS));
            case "trusted_keys" -> Set.copyOf(options.get(OperatorKeys.TRUSTED_KEYS));
            case "gateway.gateways" ->
                options.gateway().remotes().stream()
                        .map(remote -> Map.entry(remote.name(), Set.copyOf(remote.urls())))
                        .collect(Collectors.toSet());
            default -> null;
        };
    }
}
