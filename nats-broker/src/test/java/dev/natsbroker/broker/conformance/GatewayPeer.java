package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A server of another cluster that does what a test says. It has two connections: one that it has opened, by which messages go to the server under
 * test, and one that this server opens. Used by one thread.
 */
final class GatewayPeer implements AutoCloseable {
    private static final String COMMON =
            "\"server_id\":\"%s\",\"server_name\":\"%s\",\"version\":\"2.15.1\",\"proto\":3,\"go\":\"\",\"host\":\"127.0.0.1\","
                    + "\"port\":%d,\"headers\":true,\"max_payload\":1048576,\"gateway\":\"%s\",\"gateway_urls\":[\"127.0.0.1:%d\"],"
                    + "\"gateway_url\":\"127.0.0.1:%d\",\"gateway_nrp\":true,\"gateway_iom\":%b";

    private final String cluster;
    private final ServerSocket port;
    private final RawClient out;
    private final JsonNode info;
    private RawClient in;
    private boolean isInterestOnly;

    private GatewayPeer(TestServer server, String cluster) {
        try {
            this.cluster = cluster;
            this.port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
            this.port.setSoTimeout(30_000);
            this.out = RawClient.dial(server.gatewayPort());
            this.info = RawClient.parseInfo(out.readLine().stripTrailing() + " ");
            this.in = out;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A server that has read INFO and sent nothing. */
    static GatewayPeer open(TestServer server, String cluster) {
        return new GatewayPeer(server, cluster);
    }

    /** A server that is linked both ways. */
    static GatewayPeer join(TestServer server, String cluster) {
        return join(server, cluster, true);
    }

    /** @param isInterestOnly whether it promises to name all that it wants, as {@code gateway_iom} does */
    static GatewayPeer join(TestServer server, String cluster, boolean isInterestOnly) {
        GatewayPeer peer = open(server, cluster);
        peer.isInterestOnly = isInterestOnly;
        peer.send("CONNECT {\"name\":\"" + RoutePeer.id(cluster) + "\",\"gateway\":\"" + cluster + "\"}\r\n");
        peer.send("INFO {" + peer.description() + "}\r\n");
        peer.acceptBack();
        return peer;
    }

    private String description() {
        int number = port.getLocalPort();
        return COMMON.formatted(RoutePeer.id(cluster), "S" + cluster, number, cluster, number, number, isInterestOnly);
    }

    /** Takes the connection by which messages come here. */
    void acceptBack() {
        if (in != out) {
            in.close();
        }
        try {
            in = RawClient.of(port.accept());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        in.send("INFO {" + description() + "} \r\n");
        assertThat(in.readLine()).startsWith("CONNECT {").contains("\"gateway\":\"GA\"");
        assertThat(in.readLine()).startsWith("INFO {").contains("\"gateway\":\"GA\"");
        // All that is wanted of the account AC: nothing yet.
        in.send("INFO {\"gateway\":\"" + cluster + "\",\"gateway_cmd\":2,\"gateway_cmd_payload\":\"QUM=\"}\r\n");
        in.send("INFO {\"gateway\":\"" + cluster + "\",\"gateway_cmd\":3,\"gateway_cmd_payload\":\"QUM=\"}\r\n");
        linesUntilPong(in);
    }

    /** What the server has said first. */
    JsonNode info() {
        return info;
    }

    /** Sends on the connection by which messages go to the server. */
    GatewayPeer send(String text) {
        out.send(text);
        return this;
    }

    /** Tells the server what is wanted here, and waits until it has dealt with it. */
    GatewayPeer want(String lines) {
        in.send(lines);
        linesUntilPong(in);
        return this;
    }

    /** Waits until the server begins to measure the round trip to here; {@link #pong} ends it. */
    void awaitPing() {
        String line = in.readLine();
        while (!line.equals("PING")) {
            line = in.readLine();
        }
    }

    /** Answers, and waits until the server has dealt with it. */
    void pong() {
        want("PONG\r\n");
    }

    /** What the server wants, until it has dealt with everything. */
    List<String> wanted() {
        return linesUntilPong(out);
    }

    /** The messages that the server has sent here, until it has dealt with everything. */
    List<String> messages() {
        return linesUntilPong(in);
    }

    /** What is said, without what concerns the system account and the services of the server. */
    private static List<String> linesUntilPong(RawClient socket) {
        socket.send("PING\r\n");
        List<String> lines = new ArrayList<>();
        while (true) {
            String line = socket.readLine();
            if (line.equals("PONG")) {
                return lines;
            }
            if (line.equals("PING")) {
                socket.send("PONG\r\n");
            } else if (line.matches("[RH]MSG \\$SYS .*")) {
                socket.receive(Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)) + 2);
            } else if (!line.matches("RS[+-] \\S+ \\$(SYS|JS)\\..*|RS[+-] \\$SYS .*")) {
                lines.add(line);
            }
        }
    }

    /** The connection by which messages come here. */
    RawClient incoming() {
        return in;
    }

    /** What the server sends until it closes the connection that was opened here. */
    String readUntilClosed() {
        return out.readUntilClosed();
    }

    @Override
    public void close() {
        out.close();
        in.close();
        try {
            port.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
