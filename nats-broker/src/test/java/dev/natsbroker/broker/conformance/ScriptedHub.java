package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import tools.jackson.databind.json.JsonMapper;

/** A port that a server connects to as a leaf node; the test says what the hub answers. Used by one thread. */
final class ScriptedHub implements AutoCloseable {
    private static final int GLANCE_MILLIS = 20;
    private static final JsonMapper JSON = new JsonMapper();

    private final ServerSocket port;

    ScriptedHub() {
        try {
            port = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Where it is, as {@code host:port}. */
    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    /** The line of nats.conf that leads here, with further fields of the remote. */
    String remote(String fields) {
        return "remotes: [{ url: \"nats://" + address() + "\"\n" + fields + " }]";
    }

    /** The next connection; nothing was said on it. */
    RawClient accept() {
        try {
            port.setSoTimeout(Await.LIMIT_MILLIS);
            return RawClient.of(port.accept());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a server has connected, which is then turned away. */
    boolean wasDialed() {
        try {
            port.setSoTimeout(GLANCE_MILLIS);
            port.accept().close();
            return true;
        } catch (SocketTimeoutException nobody) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next connection, after the first INFO and CONNECT; {@code fields} are added to INFO, each with a comma before it. */
    LeafPeer greet(String fields) {
        RawClient socket = accept().send(info(",\"info_on_connect\":true" + fields));
        String connect = socket.readLine();
        assertThat(connect).startsWith("CONNECT ");
        return new LeafPeer(socket, JSON.readTree(connect.substring("CONNECT ".length())));
    }

    /** The next connection, signed in; {@code fields} are added to the second INFO. */
    LeafPeer admit(String fields) {
        return greet("").send(admission(fields)).sync();
    }

    /** The second INFO. */
    String admission(String fields) {
        return info(",\"connect_info\":true,\"remote_account\":\"AH\"" + fields);
    }

    /** An INFO of the hub; of a field that stands twice the later one counts. */
    String info(String fields) {
        return "INFO {\"server_id\":\"" + RoutePeer.id("H") + "\",\"server_name\":\"H\",\"version\":\"2.15.1\""
                + ",\"headers\":true,\"max_payload\":1048576,\"client_id\":7,\"leafnode_urls\":[\"" + address() + "\"]"
                + fields + "} \r\n";
    }

    @Override
    public void close() {
        try {
            port.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
