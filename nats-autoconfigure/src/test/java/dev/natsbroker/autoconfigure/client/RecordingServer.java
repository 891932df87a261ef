package dev.natsbroker.autoconfigure.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** A TLS server that accepts every login, and records the logins and the names that clients ask for. */
final class RecordingServer implements AutoCloseable {
    final List<String> logins = new CopyOnWriteArrayList<>();
    final List<String> askedNames = new CopyOnWriteArrayList<>();
    final List<String> tunnels = new CopyOnWriteArrayList<>();

    private final ServerSocket listener;
    private final List<Socket> clients = new CopyOnWriteArrayList<>();
    private volatile SSLContext tls;
    private volatile List<String> announced = List.of();
    private volatile List<String> announcedOverTls = List.of();
    private volatile boolean tlsFirst;
    private volatile boolean isProxy;

    /** {@code certificate} names a file in the resource folder {@code names}. */
    RecordingServer(String certificate, String address, int port) throws IOException {
        tls = contextOf(certificate);
        listener = new ServerSocket(port, 50, InetAddress.getByName(address));
    }

    private static SSLContext contextOf(String certificate) {
        PemSslStoreDetails keys = PemSslStoreDetails.forCertificate("classpath:names/" + certificate + ".pem")
                .withPrivateKey("classpath:names/key.pem");
        return SslBundle.of(new PemSslStoreBundle(keys, null)).createSslContext();
    }

    int port() {
        return listener.getLocalPort();
    }

    void present(String certificate) {
        tls = contextOf(certificate);
    }

    void announce(String... urls) {
        announced = List.of(urls);
    }

    /** Announces these after the login, as servers do. */
    void announceOverTls(String... urls) {
        announcedOverTls = List.of(urls);
    }

    void beginWithTls() {
        tlsFirst = true;
    }

    /** Expects an HTTP request for a tunnel first, and is itself at the tunnel's end. */
    void actAsProxy() {
        isProxy = true;
    }

    void start() {
        inBackground(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                clients.add(client);
                if (listener.isClosed()) {
                    client.close(); // a waiting accept can outlast the listener
                }
                inBackground(() -> serve(client));
            }
        });
    }

    private void serve(Socket plain) throws IOException {
        try (plain) {
            if (isProxy) {
                openTunnel(plain);
            }
            if (!tlsFirst) {
                sendInfo(plain, announced);
            }
            SSLSocket secure = (SSLSocket) tls.getSocketFactory().createSocket(plain, null, true);
            secure.startHandshake();
            ((ExtendedSSLSession) secure.getSession())
                    .getRequestedServerNames()
                    .forEach(name -> askedNames.add(new String(name.getEncoded(), UTF_8)));
            if (tlsFirst) {
                sendInfo(secure, announced);
            }
            BufferedReader lines = new BufferedReader(new InputStreamReader(secure.getInputStream(), UTF_8));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("CONNECT")) {
                    logins.add(line);
                } else if (line.equals("PING")) {
                    secure.getOutputStream().write("PONG\r\n".getBytes(UTF_8));
                    if (!announcedOverTls.isEmpty()) {
                        sendInfo(secure, announcedOverTls);
                    }
                }
            }
        }
    }

    private void openTunnel(Socket client) throws IOException {
        BufferedReader request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
        tunnels.add(request.lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n")));
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
    }

    private void sendInfo(Socket client, List<String> announced) throws IOException {
        String urls = announced.stream().map(url -> '"' + url + '"').collect(Collectors.joining(","));
        // From 2.12 on, a server always sends a second INFO, and jnats waits for it.
        String version = announcedOverTls.isEmpty() ? "2.11.0" : "2.15.0";
        String info = "INFO {\"server_id\":\"A\",\"version\":\"" + version + "\",\"proto\":1,\"max_payload\":1048576,"
                + "\"headers\":true,\"tls_required\":true,\"connect_urls\":[" + urls + "]}\r\n";
        client.getOutputStream().write(info.getBytes(UTF_8));
    }

    void dropClients() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        dropClients();
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // The client has left, or the server was closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
