package dev.natsbroker.app.dialers;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Accepts one connection, leads it up to the login or the HTTP request, and tells what it has received. It has its own thread. */
final class RecordingServer implements AutoCloseable {
    static final String PASSWORD = "secret";
    static final String LOGIN = "the login";
    static final String LOG_LINE = "a log line";
    static final String NOTHING = "a connection, and nothing on it";

    private static final int TIMEOUT_SECONDS = 20;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final String INFO = """
            INFO {"server_id":"B","server_name":"b","version":"2.15.1","proto":1,"headers":true,"max_payload":1048576,\
            "auth_required":true,"tls_required":%s,%s}\r
            """;

    private final Dialer dialer;
    private final @Nullable SSLContext tls;
    private final ServerSocket listener;
    private final CompletableFuture<String> received = new CompletableFuture<>();

    RecordingServer(Dialer dialer, String address, int port, @Nullable SSLContext tls) throws IOException {
        this.dialer = dialer;
        this.tls = tls;
        this.listener = new ServerSocket(port, 0, InetAddress.getByName(address));
        new Thread(this::accept, "recording-server").start();
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Waits for the first line, or for the end of the connection. */
    String received() {
        return received.completeOnTimeout("no connection", TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    static String described(String request, String serverName, String proxyTarget) {
        return request
                + (serverName.isEmpty() ? "" : ", with SNI " + serverName)
                + (proxyTarget.isEmpty() ? "" : ", through a tunnel to " + proxyTarget.toLowerCase(Locale.ROOT));
    }

    private void accept() {
        try (Socket socket = listener.accept()) {
            listener.close(); // so that a retry fails at once
            socket.setSoTimeout(TIMEOUT_SECONDS * 1000);
            received.complete(converse(socket));
        } catch (IOException e) {
            System.out.println("The server's side: " + e);
            received.complete(NOTHING);
        }
    }

    private String converse(Socket plain) throws IOException {
        String target = dialer == Dialer.LEAF_THROUGH_PROXY ? tunnel(plain) : "";
        boolean greetsFirst = dialer.protocol == Protocol.CLIENT || dialer.protocol == Protocol.LEAF;
        if (greetsFirst) {
            greet(plain);
        }
        Socket socket = plain;
        String serverName = "";
        if (tls != null) {
            SSLSocket secured = (SSLSocket) tls.getSocketFactory().createSocket(plain, null, true);
            secured.startHandshake();
            List<SNIServerName> names = ((ExtendedSSLSession) secured.getSession()).getRequestedServerNames();
            serverName = names.isEmpty() ? "" : ((SNIHostName) names.get(0)).getAsciiName();
            socket = secured;
        }
        if (dialer.protocol == Protocol.PEER) {
            greet(socket);
        }
        String line = line(socket.getInputStream());
        return line.isEmpty() ? NOTHING : described(request(line), serverName.toLowerCase(Locale.ROOT), target);
    }

    private static String request(String line) {
        if (line.startsWith("CONNECT {") && line.contains(PASSWORD)) {
            return LOGIN;
        }
        return line.endsWith(LOG_LINE) ? LOG_LINE : line.replace(" HTTP/1.1", "");
    }

    private void greet(Socket socket) throws IOException {
        String kind = dialer == Dialer.GATEWAY
                ? "\"gateway\":\"b\""
                : dialer.protocol == Protocol.LEAF
                        ? "\"client_id\":1,\"leafnode_urls\":[\"localhost:1\"]"
                        : "\"cluster\":\"a\"";
        write(socket, INFO.formatted(tls != null, kind));
    }

    /** Acts as an HTTP proxy, and returns the address that it was asked for. */
    private static String tunnel(Socket socket) throws IOException {
        String request = line(socket.getInputStream());
        for (String header = request; !header.isEmpty(); ) {
            header = line(socket.getInputStream());
        }
        write(socket, "HTTP/1.1 200 OK\r\n\r\n");
        return request.replaceAll("^CONNECT | HTTP/1.1$", "");
    }

    /** Empty at the end of the input, and for the beginning of a TLS handshake. */
    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n' && next != TLS_HANDSHAKE; next = in.read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
