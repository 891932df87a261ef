package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.textOrNull;

import dev.natsbroker.broker.config.ConsoleOptions;
import dev.natsbroker.broker.config.TlsOptions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Maps the properties of the web console. */
final class ConsoleMapping {
    private ConsoleMapping() {}

    static ConsoleOptions.Builder map(
            ConsoleOptions.Builder options, ConsoleProperties properties, @Nullable TlsOptions tls) {
        int port = properties.port() == 0 ? ConsoleOptions.DEFAULT_PORT : properties.port();
        boolean enabled = Objects.requireNonNullElse(properties.enabled(), properties.port() != 0);
        ConsoleProperties.Oidc oidc = properties.oidc();
        return options.host(textOrNull(properties.host()))
                .port(enabled ? port : 0)
                .tls(tls)
                .noTls(properties.noTls())
                .allowedOrigins(properties.allowedOrigins())
                .oidc(oidc == null ? null : provider(oidc));
    }

    private static ConsoleOptions.Oidc provider(ConsoleProperties.Oidc oidc) {
        return new ConsoleOptions.Oidc(
                Objects.requireNonNullElse(oidc.issuer(), ""),
                Objects.requireNonNullElse(oidc.clientId(), ""),
                oidc.scope(),
                oidc.origins());
    }
}
