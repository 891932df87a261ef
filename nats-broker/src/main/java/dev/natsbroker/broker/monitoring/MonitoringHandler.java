package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.runtime.ServerLog;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Answers HTTP requests with pages. Any method is treated as GET, as nats-server does. Requests are handled on the one thread of the server;
 * {@link #attach} may be called from any.
 */
final class MonitoringHandler {
    private static final int MOVED_PERMANENTLY = 301;
    private static final int NOT_FOUND = 404;
    private static final int SERVER_ERROR = 500;

    /** The date format that HTTP requires (RFC 9110, 5.6.7): the day has two digits. */
    private static final DateTimeFormatter HTTP_DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.ENGLISH);

    private final BrokerView view;
    private final ServerLog log;
    private final String basePath;
    private final Pages.Factory factory;

    /** Created on the first request, to keep startup fast. */
    private @Nullable Pages pages;

    private volatile @Nullable Attached attached;

    MonitoringHandler(BrokerView view, ServerLog log, Pages.Factory factory) {
        this.factory = factory;
        this.view = view;
        this.log = log;
        this.basePath = normalized(view.options().monitor().basePath());
    }

    /** {@code /} or the path with one slash between its parts, one at its beginning and none at its end. */
    static String normalized(String basePath) {
        StringBuilder path = new StringBuilder();
        for (String part : basePath.split("/", -1)) {
            if (!part.isEmpty() && !part.equals(".")) {
                path.append('/').append(part);
            }
        }
        return path.isEmpty() ? "/" : path.toString();
    }

    void attach(
            String path,
            BiFunction<? super HttpServerRequest, ? super HttpServerResponse, ? extends Publisher<Void>> fallback) {
        this.attached = new Attached(normalized(path), fallback);
    }

    private Pages pages() {
        Pages made = pages;
        if (made == null) {
            made = factory.pagesOf(view, log, basePath);
            pages = made;
        }
        return made;
    }

    Publisher<Void> handle(HttpServerRequest request, HttpServerResponse response) {
        String uri = request.uri();
        int mark = uri.indexOf('?');
        String clean = cleaned(request.fullPath());
        if (!clean.equals(request.fullPath())) {
            return redirect(clean, mark < 0 ? "" : uri.substring(mark), request, response);
        }
        String page = below(basePath, request.fullPath());
        if (page == null || !pages().has(page)) {
            Attached other = attached;
            return other != null && below(other.path(), request.fullPath()) != null
                    ? other.fallback().apply(request, response)
                    : notFound(request, response);
        }
        return send(render(page, mark < 0 ? "" : uri.substring(mark + 1)), request, response);
    }

    /** The path without empty parts, {@code .} and {@code ..}. A slash at its end stays. */
    private static String cleaned(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.add(part);
            }
        }
        return '/' + String.join("/", parts) + (path.endsWith("/") && !parts.isEmpty() ? "/" : "");
    }

    /** prometheus-nats-exporter depends on this: it appends {@code /varz} to a URL that may end with a slash. */
    private Publisher<Void> redirect(
            String path, String query, HttpServerRequest request, HttpServerResponse response) {
        String escaped = Stream.of(path.split("/", -1))
                .map(part -> URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20"))
                .collect(Collectors.joining("/"));
        response.header(HttpHeaderNames.LOCATION, escaped + query);
        return send(Page.text(MOVED_PERMANENTLY, "Moved Permanently\n"), request, response);
    }

    /** The part of a path after the base path; null for a path outside it. */
    private static @Nullable String below(String basePath, String path) {
        if (basePath.equals("/")) {
            return path;
        }
        if (path.equals(basePath)) {
            return "/";
        }
        boolean below = path.startsWith(basePath + "/") && path.length() > basePath.length() + 1;
        return below ? path.substring(basePath.length()) : null;
    }

    private Page render(String page, String query) {
        try {
            Page rendered = pages().render(page, query);
            return rendered == null ? Page.text(NOT_FOUND, "404 page not found\n") : rendered;
        } catch (RuntimeException e) {
            log.error("Monitoring page " + page + " failed: " + e);
            return Page.text(SERVER_ERROR, "Internal error, see the log of the server\n");
        }
    }

    private Publisher<Void> notFound(HttpServerRequest request, HttpServerResponse response) {
        response.header("X-Content-Type-Options", "nosniff");
        return send(Page.text(NOT_FOUND, "404 page not found\n"), request, response);
    }

    private Publisher<Void> send(Page page, HttpServerRequest request, HttpServerResponse response) {
        response.status(page.status())
                .header(HttpHeaderNames.CONTENT_TYPE, page.contentType())
                .header(HttpHeaderNames.CONTENT_LENGTH, Integer.toString(page.length()))
                .header(HttpHeaderNames.DATE, HTTP_DATE.format(view.now().atOffset(ZoneOffset.UTC)));
        if (page.contentType().equals(Page.JSON)) {
            response.header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, "*");
        }
        return request.method().equals(HttpMethod.HEAD)
                ? response.send()
                : response.sendByteArray(Mono.just(page.body()));
    }

    /** The handler for the paths at and below {@code path} that are not NATS's own. */
    private record Attached(
            String path,
            BiFunction<? super HttpServerRequest, ? super HttpServerResponse, ? extends Publisher<Void>> fallback) {}
}
