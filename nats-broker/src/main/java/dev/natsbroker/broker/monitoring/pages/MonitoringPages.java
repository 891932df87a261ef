package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.findings.Findingsz;
import dev.natsbroker.broker.monitoring.jetstream.Jsz;
import dev.natsbroker.broker.monitoring.jetstream.Raftz;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The monitoring pages of a broker, by path and query, without HTTP. Paths are those of nats-server without the base path:
 * {@code /} and {@code /varz}, {@code /connz} and so on. Thread-safe; not to be called on an event loop of the broker.
 */
@API(status = API.Status.STABLE)
public final class MonitoringPages implements Pages {
    private static final int BAD_REQUEST = 400;

    private static final String SUBSZ = "/subsz";

    /** Renders a page. */
    private interface Renderer {
        /** @param counted is called where nats-server counts a request over HTTP: for some pages once the parameters are read */
        Page render(Query query, Runnable counted);
    }

    private final Map<String, Long> requests = new ConcurrentHashMap<>();
    private final Map<String, Renderer> byPath = new LinkedHashMap<>();

    /**
     * The pages of one broker.
     *
     * @param view the broker
     * @param log where failed health checks are logged
     * @param basePath the path of the index page, {@code /} or without a slash at its end
     */
    public MonitoringPages(BrokerView view, ServerLog log, String basePath) {
        UnaryOperator<String> accountNames = id -> AccountClaims.nameOf(id, view);
        Findingsz findings = new Findingsz(view, accountNames);
        addIndex(view, basePath);
        addCounted("/varz", new Varz(view, requests)::read);
        byPath.put("/connz", new Connz(view)::read);
        addCounted(SUBSZ, new Subsz(view)::read);
        addCounted("/accountz", new Accountz(view)::read);
        addCounted("/accstatz", new Accstatz(view)::read);
        byPath.put("/routez", new Routez(view)::read);
        addCounted("/gatewayz", new Gatewayz(view)::read);
        addCounted("/leafz", new Leafz(view)::read);
        addCounted("/jsz", new Jsz(view, accountNames)::read);
        byPath.put("/raftz", (query, counted) -> new Raftz(view).read(query));
        addCounted("/healthz", new HealthCheck(view, log)::check);
        byPath.put("/findingsz", (query, counted) -> findings.read(query));
        byPath.put("/refusalz", (query, counted) -> new Refusalz(view).read(query));
        addInternals(view);
    }

    private void addIndex(BrokerView view, String basePath) {
        IndexPage index = new IndexPage(view, basePath);
        addCounted("/", query -> index.draw());
        byPath.put(IndexPage.STYLE, (query, counted) -> Page.resource("status.css", "text/css; charset=utf-8"));
        if (view.options().monitor().statusPage()) {
            byPath.put(
                    IndexPage.SCRIPT, (query, counted) -> Page.resource("status.js", "text/javascript; charset=utf-8"));
        }
    }

    private void addInternals(BrokerView view) {
        InternalPages internals = new InternalPages(view);
        byPath.put("/stacksz", (query, counted) -> internals.stacks());
        byPath.put("/ipqueuesz", (query, counted) -> internals.queues(query));
        byPath.put("/debug/vars", (query, counted) -> internals.variables());
    }

    private void addCounted(String path, Function<Query, Page> renderer) {
        byPath.put(path, (query, counted) -> {
            counted.run();
            return renderer.apply(query);
        });
    }

    /** The primary name of a page that has two. */
    private static String named(String path) {
        return path.equals("/subscriptionsz") ? SUBSZ : path;
    }

    @Override
    public boolean has(String path) {
        return byPath.containsKey(named(path));
    }

    @Override
    public @Nullable Page render(String path, String query) {
        return render(named(path), Query.parse(query), () -> requests.merge(named(path), 1L, Long::sum));
    }

    /**
     * Renders a page for a request that did not come over HTTP.
     *
     * @hidden
     */
    @Override
    @API(status = API.Status.INTERNAL)
    public @Nullable Page render(String path, Query query) {
        return render(named(path), query, () -> {});
    }

    private @Nullable Page render(String path, Query query, Runnable counted) {
        Renderer renderer = byPath.get(path);
        if (renderer == null) {
            return null;
        }
        try {
            return renderer.render(query, counted);
        } catch (BadQueryException e) {
            return Page.text(BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }
}
