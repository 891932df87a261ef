package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.text.UrlAuthority;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates the console's options, and that its port checks certificates as the other ports of the same users do. */
final class ConsoleCheck {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private final BrokerOptions server;
    private final ConsoleOptions options;

    ConsoleCheck(BrokerOptions server) {
        this.server = server;
        this.options = server.console();
    }

    void requireValid() {
        if (!options.enabled()) {
            return;
        }
        if (options.noTls() && options.tls() != null) {
            throw new ConfigException("console has both tls and no_tls: remove one");
        }
        requireChecksOf("client", server.tls());
        if (server.webSocket().enabled()) {
            requireChecksOf("websocket", server.webSocket().tls());
            requireOneTrust(server.tls(), server.webSocket().tls());
        }
        options.allowedOrigins().forEach(origin -> requireUrl("allowed_origins", origin));
        ConsoleOptions.Oidc oidc = options.oidc();
        if (oidc != null) {
            requireProvider(oidc);
        }
    }

    private void requireChecksOf(String port, @Nullable TlsOptions other) {
        List<String> missing = checksOf(other);
        missing.removeAll(checksOf(server.consoleTls()));
        if (!missing.isEmpty()) {
            throw new ConfigException(
                    "console would admit clients that the " + port + " port rejects: set " + String.join(", ", missing)
                            + " in its tls block, or remove its tls and no_tls to use the server's TLS");
        }
    }

    /** Otherwise a certificate for the client port could name a user who may only use the WebSocket port. */
    private void requireOneTrust(@Nullable TlsOptions ofClients, @Nullable TlsOptions ofWebSocket) {
        long kinds = Stream.of(ofClients, ofWebSocket)
                .filter(Objects::nonNull)
                .filter(ConsoleOptions::verifies)
                .map(tls -> Arrays.asList(tls.caFile(), tls.keyMaterial(), tls.pinnedCerts()))
                .distinct()
                .count();
        if (options.tls() == null && kinds > 1) {
            throw new ConfigException(
                    "console cannot inherit TLS, because the client and websocket ports trust different certificates: give it a tls block");
        }
    }

    private static List<String> checksOf(@Nullable TlsOptions tls) {
        List<String> checks = new ArrayList<>();
        if (tls == null) {
            return checks;
        }
        if (ConsoleOptions.verifies(tls)) {
            checks.add("verify");
        }
        if (tls.verifyAndMap()) {
            checks.add("verify_and_map");
        }
        if (!tls.pinnedCerts().isEmpty()) {
            checks.add("pinned_certs");
        }
        if (tls.ocspPeer() != null) {
            checks.add("ocsp_peer");
        }
        return checks;
    }

    private static void requireProvider(ConsoleOptions.Oidc oidc) {
        if (oidc.issuer().isBlank() || oidc.clientId().isBlank()) {
            throw new ConfigException("console oidc needs both issuer and client_id");
        }
        requireEncrypted("oidc issuer", oidc.issuer());
        oidc.origins().forEach(origin -> requireEncrypted("oidc origins", origin));
    }

    private static void requireEncrypted(String key, String text) {
        URI url = requireUrl(key, text);
        if (url.getRawAuthority().contains("_")) {
            throw new ConfigException("console " + key + " " + GoFormat.quote(text)
                    + " has an underscore in its host, which a content security policy cannot allow: use another name");
        }
        if (!url.getScheme().equals("https")
                && !LOOPBACK.contains(String.valueOf(url.getHost()).toLowerCase(Locale.ROOT))) {
            throw new ConfigException("console " + key + " " + GoFormat.quote(text)
                    + " would send tokens in plaintext: use https, or http on localhost");
        }
    }

    /** A URL has a host only if that is well-formed, so nothing else can get into the content security policy. */
    private static URI requireUrl(String key, String text) {
        try {
            URI url = new URI(text);
            UrlAuthority server = UrlAuthority.of(url);
            if (server == null || server.userInfo() != null || !text.matches("https?://.*")) {
                throw invalidUrl(key, text);
            }
            return url;
        } catch (URISyntaxException e) {
            throw invalidUrl(key, text);
        }
    }

    private static ConfigException invalidUrl(String key, String text) {
        return new ConfigException("console " + key + " " + GoFormat.quote(text)
                + " is not a valid URL: use https://host[:port] or http://host[:port]");
    }
}
