package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.runtime.ServerLog;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The monitoring pages of a broker without HTTP, under their name in version 0.1.0.
 *
 * @deprecated use {@link dev.natsbroker.broker.monitoring.pages.MonitoringPages}
 */
@API(status = API.Status.DEPRECATED)
@Deprecated(since = "0.3.0")
public final class MonitoringPages {
    private final Pages pages;

    /** The pages of one broker; see {@link Pages.Factory#pagesOf}. */
    public MonitoringPages(BrokerView view, ServerLog log, String basePath) {
        this.pages = standard(view, log, basePath);
    }

    /** Only a deprecated type may name the subpackage, which depends on this package. */
    static Pages standard(BrokerView view, ServerLog log, String basePath) {
        return new dev.natsbroker.broker.monitoring.pages.MonitoringPages(view, log, basePath);
    }

    /** Whether there is a page at this path. */
    public boolean has(String path) {
        return pages.has(path);
    }

    /** Renders a page; see {@link Pages#render(String, String)}. */
    public @Nullable Page render(String path, String query) {
        return pages.render(path, query);
    }
}
