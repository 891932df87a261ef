package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.subject.Subjects;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The prefix of each log line about a client: {@code 127.0.0.1:4711 - cid:5 - "v2.1:java:name" - "$G/user:u" - }; {@code wid} for a WebSocket
 * client, {@code mid} for an MQTT client. The client library and the user are fixed at the first authentication. Set by the client's event loop, read by any thread; the text
 * is built lazily.
 */
final class ClientLabel {
    private volatile InetSocketAddress remote;
    private final long id;
    private final ConnectionType type;
    private final @Nullable WebRequest web;
    private boolean awaitsAddress;
    private ConnectOptions options = ConnectOptions.DEFAULTS;
    private @Nullable String user;
    private volatile boolean identified;
    private volatile @Nullable String text;

    /** @param web the request of a WebSocket client, else null */
    ClientLabel(InetSocketAddress remote, long id, ConnectionType type, @Nullable WebRequest web) {
        this.remote = remote;
        this.id = id;
        this.type = type;
        this.web = web;
    }

    /** A PROXY header may still change the client's address. */
    void awaitAddress() {
        awaitsAddress = true;
    }

    /** @param source the client's address; null to use the socket's remote address */
    void settleAddress(@Nullable InetSocketAddress source) {
        awaitsAddress = false;
        if (source != null) {
            remote = source;
        }
    }

    boolean isAddressSettled() {
        return !awaitsAddress;
    }

    /** Records the client's first authentication; later calls have no effect. */
    void identify(ConnectOptions first, String account, @Nullable String userName) {
        if (identified) {
            return;
        }
        options = first;
        String login = login(first, userName);
        user = login == null ? null : account + "/" + login;
        identified = true;
    }

    private static @Nullable String software(ConnectOptions options) {
        StringBuilder joined = new StringBuilder();
        append(joined, isGiven(options.version()) ? "v" + options.version() : null);
        append(joined, options.lang());
        append(joined, options.name());
        return joined.isEmpty() ? null : joined.toString();
    }

    private static void append(StringBuilder joined, @Nullable String part) {
        if (isGiven(part)) {
            joined.append(joined.isEmpty() ? "" : ":").append(part);
        }
    }

    /** Describes how the client authenticated; {@code userName} is used if it sent no credentials or authenticated by certificate. */
    private static @Nullable String login(ConnectOptions options, @Nullable String userName) {
        if (isGiven(options.nkey())) {
            return "nkey:" + options.nkey();
        }
        if (isGiven(options.user())) {
            return "user:" + options.user();
        }
        if (isGiven(options.authToken())) {
            return "token";
        }
        return isGiven(userName) ? "user:" + userName : null;
    }

    private static boolean isGiven(@Nullable String value) {
        return value != null && !value.isEmpty();
    }

    /** The label, including its trailing separator. */
    String text() {
        String known = text;
        if (known == null) {
            boolean complete = identified;
            known = build(complete);
            if (complete) { // a label cached before authentication would lack the later details
                text = known;
            }
        }
        return known;
    }

    private String build(boolean withIdentity) {
        boolean v6 = remote.getAddress() instanceof Inet6Address;
        String proxied = web == null || web.forwardedFor() == null ? "" : web.forwardedFor() + "/";
        StringBuilder label = new StringBuilder(proxied)
                .append(v6 ? "[" + ip() + "]" : ip())
                .append(':')
                .append(remote.getPort())
                .append(
                        switch (type) {
                            case WEBSOCKET -> " - wid:";
                            case MQTT -> " - mid:";
                            case MQTT_WS -> " - mid_ws:";
                            default -> " - cid:";
                        })
                .append(id)
                .append(" - ");
        if (withIdentity) {
            quote(label, software(options));
            quote(label, user);
        }
        return label.toString();
    }

    private static void quote(StringBuilder label, @Nullable String part) {
        if (part != null) {
            label.append(Subjects.quote(part)).append(" - ");
        }
    }

    /** Names the client in the same way after a reconnect: by its address without the port, and with its name and user if it has logged in. */
    String party() {
        String address = web == null || web.forwardedFor() == null ? ip() : web.forwardedFor();
        if (!identified) {
            return address;
        }
        String name = options.name();
        return (name != null && !name.isEmpty() ? Subjects.quote(name) + " at " : "")
                + address
                + (user == null ? "" : " as " + Subjects.quote(user));
    }

    /** The client's address, an IPv6 address in its short form. */
    String ip() {
        InetAddress address = remote.getAddress();
        return address instanceof Inet6Address ? NetUtil.toAddressString(address) : address.getHostAddress();
    }

    /** The client's port. */
    int port() {
        return remote.getPort();
    }
}
