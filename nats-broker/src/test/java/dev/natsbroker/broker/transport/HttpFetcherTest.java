package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests of the account resolver and of OCSP. Every name has two addresses, and nothing listens at the first. */
@Tag("full")
class HttpFetcherTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(NetUtil.LOCALHOST4, 0);

    @AutoClose
    private final TestAuthority authority = new TestAuthority();

    private final List<HttpServer> started = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private @Nullable ProxySelector proxies;

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        started.forEach(web -> web.stop(0));
    }

    private int serve(HttpServer web) {
        started.add(web);
        web.createContext("/", this::answer);
        web.start();
        return web.getAddress().getPort();
    }

    private int plain() throws IOException {
        return serve(HttpServer.create(ANY_PORT, 0));
    }

    private int secure(TlsOptions.Builder certificate) throws IOException {
        TlsOptions options = certificate.build();
        HttpsServer web = HttpsServer.create(ANY_PORT, 0);
        web.setHttpsConfigurator(new HttpsConfigurator(
                ((JdkSslContext) TlsContexts.jdkServer(options, TlsCredentials.load(options))).context()));
        return serve(web);
    }

    /** Redirects to the query if there is one. */
    private void answer(HttpExchange exchange) throws IOException {
        URI asked = exchange.getRequestURI();
        requests.add(exchange.getRequestHeaders().getFirst("Host") + " " + asked + " "
                + exchange.getRequestHeaders().getFirst("Authorization"));
        if (asked.getQuery() != null) {
            exchange.getResponseHeaders().add("Location", asked.getQuery().replace("again", "/?again"));
        }
        exchange.sendResponseHeaders(asked.getQuery() == null ? 200 : 302, 0);
        exchange.getResponseBody().write("found".getBytes(StandardCharsets.US_ASCII));
        exchange.close();
    }

    private HttpFetcher fetcher() {
        return new HttpFetcher(
                new TlsDialer(authority.named(folder, "client").build(), BrokerClock.system()).httpTls(),
                host -> CompletableFuture.completedFuture(List.of(NetUtil.LOCALHOST6, NetUtil.LOCALHOST4)),
                () -> proxies);
    }

    private CompletableFuture<HttpAnswer> get(String url) {
        return fetcher().get(URI.create(url), Await.LIMIT);
    }

    private void assertFound(String url) {
        assertThat(get(url).join().body()).asString(StandardCharsets.US_ASCII).isEqualTo("found");
    }

    private static void assertFails(CompletableFuture<HttpAnswer> answer, String reason) {
        assertThat(answer)
                .failsWithin(Await.LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(IOException.class)
                .withMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"web,web", "jwt_1,jwt_1", "web.1ns,web.1ns", "WEB.test.,web.test", "[::1],::1"})
    void shouldReachAnyHost(String host, String certified) throws IOException {
        String open = host + ":" + plain();
        String encrypted = host + ":" + secure(authority.named(folder, certified));

        assertFound("http://" + open);
        assertFound("https://u:p@" + encrypted + "/a%20b/");

        assertThat(requests).containsExactly(open + " / null", encrypted + " /a%20b/ Basic dTpw");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "jwt_1"})
    void shouldSendNothingToAServerThatItHasNotVerified(String host) throws IOException {
        try (TestAuthority unknown = new TestAuthority()) {
            for (TlsOptions.Builder wrong : List.of(
                    authority.named(folder, "other"),
                    authority.namedUntil(folder, "20250201000000Z", host),
                    unknown.named(folder, host))) {
                assertFails(get("https://u:p@" + host + ":" + secure(wrong)), "failed to verify certificate");
            }
        }
        assertThat(requests).isEmpty();
    }

    @Test
    void shouldKeepTheLoginFromTheHostOfARedirect() throws IOException {
        int port = plain();

        assertFound("http://u:p@one:" + port + "/?http://other:" + port + "/moved");

        assertThat(requests).endsWith("other:" + port + " /moved null");
    }

    @Test
    void shouldFollowNoRedirectToPlainTextOrForEver() throws IOException {
        int port = plain();
        String toPlain = "https://web:" + secure(authority.named(folder, "web")) + "/?http://web:" + port;

        assertThat(get(toPlain).join().status()).isEqualTo(302);
        assertThat(get("http://web:" + port + "/?again").join().status()).isEqualTo(302);
        assertThat(requests).hasSize(1 + 6);
    }

    @Test
    void shouldUseTheProxyOfTheJvm() throws IOException {
        proxies = ProxySelector.of(new InetSocketAddress(NetUtil.LOCALHOST4, plain()));
        assertFound("http://jwt_1/a");

        try (TunnelingProxy proxy = new TunnelingProxy(secure(authority.named(folder, "jwt_1")))) {
            proxies = ProxySelector.of(new InetSocketAddress(NetUtil.LOCALHOST4, proxy.port()));
            assertFound("https://jwt_1/b");
            assertThat(proxy.requests()).containsExactly("CONNECT jwt_1:443 HTTP/1.1");
        }
        assertThat(requests).containsExactly("jwt_1 http://jwt_1/a null", "jwt_1 /b null");
    }

    /** The server ends TLS after its response, and then waits for the client to close the connection. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\r\n\r\nfound",
                "HTTP/1.1 200 OK\nContent-Length: 5\n\nfound",
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\nContent-Length: 5\r\n\r\nfound"
            })
    void shouldReadTheResponseOfASimpleServer(String response) throws IOException {
        TlsOptions options = authority.named(folder, "web").build();
        SSLContext tls = ((JdkSslContext) TlsContexts.jdkServer(options, TlsCredentials.load(options))).context();
        try (ServerSocket web = new ServerSocket(0, 1, NetUtil.LOCALHOST4)) {
            CompletableFuture<HttpAnswer> answer = get("https://web:" + web.getLocalPort());
            try (Socket plain = web.accept();
                    Socket secure = tls.getSocketFactory().createSocket(plain, null, false)) {
                assertThat(secure.getInputStream().read()).isEqualTo('G');

                secure.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                secure.shutdownOutput();

                assertThat(answer.join().body())
                        .asString(StandardCharsets.US_ASCII)
                        .isEqualTo("found");
            }
        }
    }

    @Test
    void shouldGiveUpAndEndItsThread() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, NetUtil.LOCALHOST4)) {
            URI url = URI.create("http://web:" + silent.getLocalPort());

            assertFails(fetcher().get(url, Duration.ofMillis(200)), "no response within 200 ms");

            Await.until(
                    "the end of the thread",
                    () -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().startsWith("nats-http-")));
        }
    }
}
