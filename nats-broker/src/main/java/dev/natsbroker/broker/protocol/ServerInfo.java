package dev.natsbroker.broker.protocol;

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

    /** The INFO line for one connection. */
    public byte[] encode(Personal personal) {
        InfoLine line = new InfoLine();
        writeServer(line, personal);
        writeConnection(line, personal);
        return line.end();
    }

    private void writeServer(InfoLine line, Personal personal) {
        line.text("server_id", serverId)
                .text("server_name", serverName)
                .text("version", version)
                .number("proto", 1)
                .text("go", runtime)
                .text("host", host)
                .number("port", port)
                .flag("headers", headers)
                .optional("auth_required", authRequired && !personal.hideAuthRequired())
                .optional("tls_required", tlsRequired)
                .optional("tls_verify", tlsVerify)
                .optional("tls_available", tlsAvailable)
                .number("max_payload", personal.maxPayload())
                .optional("jetstream", jetStream);
    }

    private void writeConnection(InfoLine line, Personal personal) {
        line.number("client_id", personal.clientId())
                .optional("client_ip", personal.clientIp())
                .optional("nonce", personal.nonce())
                .optional("cluster", cluster)
                .optional("domain", domain)
                .optional("connect_urls", connectUrls)
                .optional("ldm", lameDuck);
        ConnectInfo connectInfo = personal.connectInfo();
        if (connectInfo != null) {
            line.flag("connect_info", true)
                    .text("remote_account", connectInfo.account())
                    .optional("acc_is_sys", connectInfo.systemAccount());
        }
        line.number("api_lvl", API_LEVEL).optional("xkey", xkey);
    }
}
