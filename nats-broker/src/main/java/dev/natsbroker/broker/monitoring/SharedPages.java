package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.runtime.ServerLog;
import org.jspecify.annotations.Nullable;

/** The pages of one broker, created on first use to keep startup fast. Thread-safe. */
public final class SharedPages implements Pages.Factory {
    private final Pages.Factory factory;
    private final Object making = new Object();
    private @Nullable Pages pages;

    public SharedPages(Pages.Factory factory) {
        this.factory = factory;
    }

    @Override
    public Pages pagesOf(BrokerView view, ServerLog log, String basePath) {
        synchronized (making) {
            Pages made = pages;
            if (made == null) {
                made = factory.pagesOf(view, log, basePath);
                pages = made;
            }
            return made;
        }
    }

    /** The pages for callers that do not serve them over HTTP. */
    public Pages pagesOf(BrokerView view, ServerLog log) {
        return pagesOf(
                view, log, MonitoringHandler.normalized(view.options().monitor().basePath()));
    }
}
