package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.findings.FindingszSource;
import dev.natsbroker.broker.monitoring.jetstream.JszOptions;
import dev.natsbroker.broker.monitoring.jetstream.JszSource;
import dev.natsbroker.broker.monitoring.jetstream.RaftzSource;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.LinkedHashMap;
import java.util.Map;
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

    private final RequestCounts requests = new RequestCounts();
    private final Map<String, Renderer> byPath = new LinkedHashMap<>();

    /**
     * The pages of one broker.
     *
     * @param view the broker
     * @param log where failed health checks are logged
     * @param basePath the path of the index page, {@code /} or without a slash at its end
     */
    public MonitoringPages(BrokerView view, ServerLog log, String basePath) {
        addGeneral(view, basePath);
        addClients(view);
        addOthers(view);
        HealthCheck health = new HealthCheck(view, log);
        addCounted("/healthz", health::check);
        FindingszSource findings = new FindingszSource(view, accountNames(view));
        byPath.put("/findingsz", (query, counted) -> Page.json(findings.read(query)));
        addInternals(view);
    }

    private void addGeneral(BrokerView view, String basePath) {
        IndexPage index = new IndexPage(view, basePath);
        addCounted("/", query -> index.draw());
        byPath.put(IndexPage.STYLE, (query, counted) -> Page.resource("status.css", "text/css; charset=utf-8"));
        if (view.options().monitor().statusPage()) {
            byPath.put(
                    IndexPage.SCRIPT, (query, counted) -> Page.resource("status.js", "text/javascript; charset=utf-8"));
        }
        VarzSource varz = new VarzSource(view, requests, ProcessStats.ofThisProcess());
        addCounted("/varz", query -> Page.json(varz.read()));
    }

    private void addClients(BrokerView view) {
        ConnzSource connz = new ConnzSource(view);
        byPath.put("/connz", (query, counted) -> Page.json(connz.read(ConnzOptions.of(query, counted))));
        SubszSource subsz = new SubszSource(view);
        addCounted(SUBSZ, query -> Page.json(subsz.read(SubszSource.Options.of(query))));
        AccountzSource accountz = new AccountzSource(view);
        addCounted("/accountz", query -> Page.json(accountz.read(query.text("acc"))));
        AccstatzSource accstatz = new AccstatzSource(view);
        addCounted("/accstatz", query -> Page.json(accstatz.read(query.flag("unused"), query.text("acc"))));
    }

    private void addOthers(BrokerView view) {
        byPath.put("/routez", new RoutezSource(view)::read);
        addCounted("/gatewayz", new GatewayzSource(view)::read);
        addCounted("/leafz", new LeafzSource(view)::read);
        JszSource jsz = new JszSource(view, accountNames(view));
        addCounted("/jsz", query -> jsz.read(JszOptions.of(query)));
        byPath.put("/raftz", (query, counted) -> new RaftzSource(view).read(query));
    }

    private static UnaryOperator<String> accountNames(BrokerView view) {
        return id -> AccountClaims.of(view.accountToken(id)).nameOr(id);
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
        return render(named(path), Query.parse(query), () -> requests.count(named(path)));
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
