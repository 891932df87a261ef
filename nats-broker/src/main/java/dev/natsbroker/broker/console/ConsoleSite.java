package dev.natsbroker.broker.console;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConsoleOptions;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.websocket.ConsoleRequests;
import dev.natsbroker.broker.websocket.HttpReply;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers the HTTP requests to the console under one configuration. Immutable. */
public final class ConsoleSite implements ConsoleRequests {
    private static final String CONFIG = "config.json";
    private static final Pattern ACCEPTS_GZIP = Pattern.compile("\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");

    private final ConsoleFiles files;
    private final ConsoleFile config;
    private final String securityPolicy;
    private final OriginGuard guard;
    private final ServerLog log;

    /** @param requiresSecret whether each login currently takes a secret */
    public ConsoleSite(ConsoleFiles files, BrokerOptions options, BooleanSupplier requiresSecret, ServerLog log) {
        this.files = files;
        this.config =
                ConsoleFile.of(CONFIG, GoJson.compact(configOf(options.console().oidc())));
        this.securityPolicy = securityPolicyOf(options.console().oidc());
        this.guard = new OriginGuard(options, requiresSecret);
        this.log = log;
    }

    private static Map<String, Object> configOf(ConsoleOptions.@Nullable Oidc oidc) {
        return oidc == null
                ? Map.of()
                : Map.of("oidc", Map.of("issuer", oidc.issuer(), "clientId", oidc.clientId(), "scope", oidc.scope()));
    }

    private static String securityPolicyOf(ConsoleOptions.@Nullable Oidc oidc) {
        Stream<String> provider =
                oidc == null ? Stream.empty() : Stream.concat(Stream.of(oidc.issuer()), oidc.origins().stream());
        String origins = provider.map(URI::create)
                .map(url -> " " + url.getScheme() + "://" + url.getRawAuthority())
                .collect(Collectors.joining());
        return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'" + origins
                + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }

    @Override
    public @Nullable HttpReply replyTo(HttpRequest request, boolean encrypted) {
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            HttpReply reply = error(HttpResponseStatus.METHOD_NOT_ALLOWED, "Use GET or HEAD.");
            reply.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
            return reply;
        }
        String path = new QueryStringDecoder(request.uri()).rawPath();
        HttpHeaders headers = request.headers();
        return switch (path) {
            case "/ws" -> rejectionOfUpgrade(headers, encrypted);
            case "/" -> index(headers);
            case "/" + CONFIG -> file(config, headers);
            default -> file(path.startsWith("/") ? files.find(path.substring(1)) : null, headers);
        };
    }

    private @Nullable HttpReply rejectionOfUpgrade(HttpHeaders request, boolean encrypted) {
        String problem = guard.problemOfUpgrade(request, encrypted);
        if (problem == null) {
            return null;
        }
        String text = "Console rejected origin %.200s at host %.200s: %s"
                .formatted(
                        GoFormat.quote(request.get(HttpHeaderNames.ORIGIN, "")),
                        GoFormat.quote(request.get(HttpHeaderNames.HOST, "")),
                        problem);
        log.refused(Level.WARN, RefusalCause.HANDSHAKE_FAILED.of(text));
        return error(HttpResponseStatus.FORBIDDEN, problem);
    }

    private HttpReply index(HttpHeaders request) {
        String problem = guard.problemOfPage(request);
        return problem == null
                ? file(files.find(ConsoleFiles.INDEX), request)
                : error(HttpResponseStatus.FORBIDDEN, problem);
    }

    private HttpReply file(@Nullable ConsoleFile file, HttpHeaders request) {
        if (file == null) {
            return error(HttpResponseStatus.NOT_FOUND, "Not found. The console is at /.");
        }
        HttpHeaders headers = headers(file.contentType(), file.immutable())
                .set(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
        if (ACCEPTS_GZIP
                .matcher(request.get(HttpHeaderNames.ACCEPT_ENCODING, ""))
                .find()) {
            headers.set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
            return new HttpReply(HttpResponseStatus.OK, headers, file.gzipped());
        }
        return new HttpReply(HttpResponseStatus.OK, headers, file.plain());
    }

    private HttpReply error(HttpResponseStatus status, String text) {
        return new HttpReply(status, headers(ConsoleFile.TEXT, false), (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** There is no Cross-Origin-Opener-Policy: it would separate the OpenID Connect popup from the page. */
    private HttpHeaders headers(String contentType, boolean immutable) {
        return new DefaultHttpHeaders()
                .set(HttpHeaderNames.CONTENT_TYPE, contentType)
                .set(HttpHeaderNames.CACHE_CONTROL, immutable ? "max-age=31536000, immutable" : "no-store")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, securityPolicy)
                .set("x-content-type-options", "nosniff")
                .set("referrer-policy", "no-referrer")
                .set("cross-origin-resource-policy", "same-origin");
    }
}
