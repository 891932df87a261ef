package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.json.JavaJson;
import dev.natsbroker.broker.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of INFO that are the same for all clients of a listener, and the encoder that adds a connection's own.
 *
 * @param serverId the server's public key, regenerated at every start
 * @param serverName the configured name, or the id
 * @param version the nats-server version that this broker is compatible with; clients enable features based on it
 * @param runtime the Java version, in the field where clients expect Go's
 * @param jetStream whether the server has JetStream
 * @param domain name of the JetStream domain; null for none
 * @param connectUrls addresses of the cluster's servers; empty on a standalone server
 * @param xkey the server's public curve key; null if it is not needed
 */
public record ServerInfo(
        String serverId,
        String serverName,
        String version,
        String runtime,
        String host,
        int port,
        boolean headers,
        boolean authRequired,
        boolean tlsRequired,
        boolean tlsVerify,
        boolean tlsAvailable,
        int maxPayload,
        boolean jetStream,
        @Nullable String cluster,
        @Nullable String domain,
        List<String> connectUrls,
        boolean lameDuck,
        @Nullable String xkey) {
    /** The JetStream API level of the version that this broker is compatible with. */
    private static final int API_LEVEL = 5;

    /**
     * The connection-specific fields.
     *
     * @param nonce what an NKey client signs, if NKeys are in use
     * @param hideAuthRequired whether to omit {@code auth_required}, as in the first INFO of a server with {@code no_auth_user}
     * @param connectInfo the response to the first PING, or null in the first INFO
     */
    public record Personal(
            long clientId,
            @Nullable String clientIp,
            @Nullable String nonce,
            boolean hideAuthRequired,
            int maxPayload,
            @Nullable ConnectInfo connectInfo) {}

    /**
     * The part of the INFO that answers the first PING.
     *
     * @param account the account that the client was bound to
     */
    public record ConnectInfo(String account, boolean systemAccount) {}

    /** Returns a copy that requires TLS, for a connection that is already encrypted, even if TLS is optional for others. */
    public ServerInfo requiringTls() {
        return with(true, tlsAvailable, cluster, connectUrls, lameDuck);
    }

    /** Returns a copy for the WebSocket port, where nats-server also calls TLS available if it is required. */
    public ServerInfo overWebSocket() {
        return with(tlsRequired, tlsRequired, cluster, connectUrls, lameDuck);
    }

    /** Returns a copy in lame duck mode, for a client that should reconnect elsewhere. */
    public ServerInfo inLameDuckMode() {
        return with(tlsRequired, tlsAvailable, cluster, connectUrls, true);
    }

    /** Returns a copy for a server of the cluster {@code name}, whose servers have the addresses {@code urls}. */
    public ServerInfo inCluster(String name, List<String> urls) {
        return with(tlsRequired, tlsAvailable, name, urls, lameDuck);
    }

    private ServerInfo with(
            boolean newTlsRequired,
            boolean newTlsAvailable,
            @Nullable String newCluster,
            List<String> newUrls,
            boolean newLameDuck) {
        return new ServerInfo(
                serverId,
                serverName,
                version,
                runtime,
                host,
                port,
                headers,
                authRequired,
                newTlsRequired,
                tlsVerify,
                newTlsAvailable,
                maxPayload,
                jetStream,
                newCluster,
                domain,
                newUrls,
                newLameDuck,
                xkey);
    }

    /** The INFO line for one connection. Markup in its names is not escaped. */
    public byte[] encode(Personal personal) {
        JsonObject line = new JsonObject()
                .with("server_id", serverId)
                .with("server_name", serverName)
                .with("version", version)
                .with("proto", 1)
                .with("go", runtime)
                .with("host", host)
                .with("port", port)
                .with("headers", headers)
                .withNonEmpty("auth_required", authRequired && !personal.hideAuthRequired())
                .withNonEmpty("tls_required", tlsRequired)
                .withNonEmpty("tls_verify", tlsVerify)
                .withNonEmpty("tls_available", tlsAvailable)
                .with("max_payload", personal.maxPayload())
                .withNonEmpty("jetstream", jetStream)
                .with("client_id", personal.clientId())
                .withNonEmpty("client_ip", personal.clientIp())
                .withNonEmpty("nonce", personal.nonce())
                .withNonEmpty("cluster", cluster)
                .withNonEmpty("domain", domain)
                .withNonEmpty("connect_urls", connectUrls)
                .withNonEmpty("ldm", lameDuck);
        ConnectInfo connectInfo = personal.connectInfo();
        if (connectInfo != null) {
            line.with("connect_info", true)
                    .with("remote_account", connectInfo.account())
                    .withNonEmpty("acc_is_sys", connectInfo.systemAccount());
        }
        line.with("api_lvl", API_LEVEL).withNonEmpty("xkey", xkey);
        return ("INFO " + JavaJson.text(line) + " \r\n").getBytes(StandardCharsets.UTF_8);
    }
}
