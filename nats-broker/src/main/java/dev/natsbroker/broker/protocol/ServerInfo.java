package dev.natsbroker.broker.protocol;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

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

    private static final JsonFactory JSON = new JsonFactory();
    private static final byte[] PREFIX = "INFO ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SUFFIX = " \r\n".getBytes(StandardCharsets.US_ASCII);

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
        return with(true, cluster, connectUrls, lameDuck);
    }

    /** Returns a copy in lame duck mode, for a client that should reconnect elsewhere. */
    public ServerInfo inLameDuckMode() {
        return with(tlsRequired, cluster, connectUrls, true);
    }

    /** Returns a copy for a server of the cluster {@code name}, whose servers have the addresses {@code urls}. */
    public ServerInfo inCluster(String name, List<String> urls) {
        return with(tlsRequired, name, urls, lameDuck);
    }

    private ServerInfo with(
            boolean newTlsRequired, @Nullable String newCluster, List<String> newUrls, boolean newLameDuck) {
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
                tlsAvailable,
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
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        out.writeBytes(PREFIX);
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeStartObject();
            writeServer(json, personal);
            writeConnection(json, personal);
            json.writeEndObject();
        }
        out.writeBytes(SUFFIX);
        return out.toByteArray();
    }

    private void writeServer(JsonGenerator json, Personal personal) {
        json.writeStringProperty("server_id", serverId);
        json.writeStringProperty("server_name", serverName);
        json.writeStringProperty("version", version);
        json.writeNumberProperty("proto", 1);
        json.writeStringProperty("go", runtime);
        json.writeStringProperty("host", host);
        json.writeNumberProperty("port", port);
        json.writeBooleanProperty("headers", headers);
        writeIf(json, "auth_required", authRequired && !personal.hideAuthRequired());
        writeIf(json, "tls_required", tlsRequired);
        writeIf(json, "tls_verify", tlsVerify);
        writeIf(json, "tls_available", tlsAvailable);
        json.writeNumberProperty("max_payload", personal.maxPayload());
        writeIf(json, "jetstream", jetStream);
    }

    private void writeConnection(JsonGenerator json, Personal personal) {
        json.writeNumberProperty("client_id", personal.clientId());
        writeIf(json, "client_ip", personal.clientIp());
        writeIf(json, "nonce", personal.nonce());
        writeIf(json, "cluster", cluster);
        writeIf(json, "domain", domain);
        if (!connectUrls.isEmpty()) {
            json.writeArrayPropertyStart("connect_urls");
            connectUrls.forEach(json::writeString);
            json.writeEndArray();
        }
        writeIf(json, "ldm", lameDuck);
        ConnectInfo connectInfo = personal.connectInfo();
        if (connectInfo != null) {
            json.writeBooleanProperty("connect_info", true);
            json.writeStringProperty("remote_account", connectInfo.account());
            writeIf(json, "acc_is_sys", connectInfo.systemAccount());
        }
        json.writeNumberProperty("api_lvl", API_LEVEL);
        writeIf(json, "xkey", xkey);
    }

    private static void writeIf(JsonGenerator json, String name, boolean value) {
        if (value) {
            json.writeBooleanProperty(name, true);
        }
    }

    private static void writeIf(JsonGenerator json, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            json.writeStringProperty(name, value);
        }
    }
}
