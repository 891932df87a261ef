package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.runtime.ServerLog;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** The pages that the monitoring port shows, by path and query, without HTTP. Thread-safe; not to be called on an event loop of the broker. */
@API(status = API.Status.STABLE)
public interface Pages {
    /** Whether there is a page at this path. */
    boolean has(String path);

    /**
     * Renders a page; an invalid parameter yields status 400.
     *
     * @param query the part of a URI after the question mark, empty if there is none
     * @return null if there is no page at this path
     */
    @Nullable
    Page render(String path, String query);

    /**
     * Renders a page for a request that did not come over HTTP; such requests are not counted.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    @Nullable
    Page render(String path, Query query);

    /** Creates the pages of one broker. */
    @FunctionalInterface
    interface Factory {
        /**
         * The pages of {@code view}.
         *
         * @param log where failed health checks are logged
         * @param basePath the path of the index page, {@code /} or without a slash at its end
         */
        Pages pagesOf(BrokerView view, ServerLog log, String basePath);
    }
}
