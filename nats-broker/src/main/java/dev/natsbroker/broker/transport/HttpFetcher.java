package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.text.UrlAuthority;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests with small responses, each on a connection of its own, and through the JVM's HTTP proxy if one is configured. The JDK's
 * client cannot be used: it rejects names such as {@code nats_1}, and tries only the first address of a name. Nor can Reactor Netty's: it
 * rejects a response whose lines end without a carriage return, and asks a proxy for a tunnel even for {@code http}, which proxies commonly
 * refuse. Thread-safe and non-blocking; it has a thread only while requests are pending.
 */
public final class HttpFetcher {
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final int REDIRECTS_MAX = 5;

    private final HttpTls tls;
    private final Function<String, CompletableFuture<List<InetAddress>>> lookup;
    private final Supplier<@Nullable ProxySelector> proxies;

    private final Object lock = new Object();
    private @Nullable EventLoopGroup thread;
    private int pending;

    /** A fetcher with the JVM's default TLS; see {@link TlsDialer#httpFetcher} for other certificates. */
    public HttpFetcher() {
        this(HttpTls.OF_JVM);
    }

    HttpFetcher(HttpTls tls) {
        this(tls, NameLookup::ofSystemAlone, ProxySelector::getDefault);
    }

    HttpFetcher(
            HttpTls tls,
            Function<String, CompletableFuture<List<InetAddress>>> lookup,
            Supplier<@Nullable ProxySelector> proxies) {
        this.tls = tls;
        this.lookup = lookup;
        this.proxies = proxies;
    }

    /** Whether {@code url} has the scheme {@code http} or {@code https}, and a host. */
    static boolean canFetch(URI url) {
        return (isSecure(url) || "http".equalsIgnoreCase(url.getScheme())) && UrlAuthority.of(url) != null;
    }

    private static boolean isSecure(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    /**
     * Gets {@code url}, and follows redirects unless they lead from {@code https} to {@code http}. Fails with an {@link IOException}.
     *
     * @param timeout for everything up to the end of the response
     */
    public CompletableFuture<HttpAnswer> get(URI url, Duration timeout) {
        return run(timeout, call -> follow(url, call, REDIRECTS_MAX));
    }

    /** Posts {@code body}; otherwise like {@link #get}, but follows no redirect. */
    CompletableFuture<HttpAnswer> post(URI url, String contentType, byte[] body, Duration timeout) {
        return run(timeout, call -> {
            FullHttpRequest request = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, HttpMethod.POST, "/", Unpooled.wrappedBuffer(body));
            request.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
            return send(url, request, call);
        });
    }

    private CompletableFuture<HttpAnswer> run(
            Duration timeout, Function<HttpCall.Limit, CompletableFuture<HttpAnswer>> requests) {
        HttpCall.Limit limit = new HttpCall.Limit(acquireLoop(), timeout);
        // What depends on the result must not run on the loop, which serves other requests and may end now.
        return CompletableFuture.completedFuture(limit)
                .thenComposeAsync(requests, limit.loop())
                .whenCompleteAsync(
                        (answer, failure) -> releaseLoop(), Thread.ofVirtual().name("nats-http-answer")::start);
    }

    private CompletableFuture<HttpAnswer> follow(URI url, HttpCall.Limit limit, int redirectsLeft) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/", Unpooled.EMPTY_BUFFER);
        return send(url, request, limit).thenCompose(answer -> {
            String location = answer.location();
            if (location == null || !REDIRECTS.contains(answer.status()) || redirectsLeft == 0) {
                return CompletableFuture.completedFuture(answer);
            }
            URI next = redirected(url, location);
            return isSecure(url) && !isSecure(next)
                    ? CompletableFuture.completedFuture(answer)
                    : follow(next, limit, redirectsLeft - 1);
        });
    }

    private static URI redirected(URI from, String location) {
        try {
            return from.resolve(location);
        } catch (IllegalArgumentException e) {
            throw new CompletionException(new IOException("the response redirects to an invalid URL", e));
        }
    }

    private CompletableFuture<HttpAnswer> send(URI url, FullHttpRequest request, HttpCall.Limit limit) {
        UrlAuthority server = UrlAuthority.of(url);
        if (server == null || !canFetch(url)) {
            return CompletableFuture.failedFuture(new IOException("the URL is not http://host or https://host"));
        }
        boolean isSecure = isSecure(url);
        InetSocketAddress proxy = proxyFor(url);
        request.setUri((proxy == null || isSecure ? "" : "http://" + server) + pathAndQuery(url));
        addHeaders(request, server);
        int defaultPort = isSecure ? 443 : 80;
        HttpCall.Target target =
                new HttpCall.Target(server.host(), server.port() < 0 ? defaultPort : server.port(), isSecure, proxy);
        return new HttpCall(target, request, tls, limit).start(lookup);
    }

    private static String pathAndQuery(URI url) {
        URI ascii = URI.create(url.toASCIIString());
        return (ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath())
                + (ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery());
    }

    private static void addHeaders(FullHttpRequest request, UrlAuthority server) {
        request.headers()
                .set(HttpHeaderNames.HOST, server.toString())
                .set(HttpHeaderNames.USER_AGENT, "nats-broker")
                .set(HttpHeaderNames.CONNECTION, "close");
        String login = server.userInfo();
        if (login != null) {
            byte[] pair = (login.contains(":") ? login : login + ":").getBytes(StandardCharsets.UTF_8);
            request.headers()
                    .set(
                            HttpHeaderNames.AUTHORIZATION,
                            "Basic " + Base64.getEncoder().encodeToString(pair));
        }
    }

    private @Nullable InetSocketAddress proxyFor(URI url) {
        ProxySelector selector = proxies.get();
        List<Proxy> offered = selector == null ? List.of() : selector.select(url);
        return !offered.isEmpty() && offered.get(0).type() == Proxy.Type.HTTP
                ? (InetSocketAddress) offered.get(0).address()
                : null;
    }

    private EventLoop acquireLoop() {
        synchronized (lock) {
            if (thread == null) {
                thread = new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("nats-http", true), NioIoHandler.newFactory());
            }
            pending++;
            return thread.next();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the thread's end
    private void releaseLoop() {
        synchronized (lock) {
            if (--pending == 0 && thread != null) {
                thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
                thread = null;
            }
        }
    }
}
