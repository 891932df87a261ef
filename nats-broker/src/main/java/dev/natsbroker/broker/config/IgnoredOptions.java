package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.util.ArrayList;
import java.util.List;

/** Options that are accepted, from a file or any other source, but have no effect beyond appearing in monitoring. */
final class IgnoredOptions {

    private IgnoredOptions() {}

    /** One warning for each ignored option that is set. */
    static List<String> warningsOf(BrokerOptions options) {
        List<String> warnings = new ArrayList<>();
        if (options.limits().disableMatchCache()) {
            warnings.add("\"disable_sublist_cache\" has no effect: each connection keeps its recent matches");
        }
        if (options.log().traceVerbose()) {
            warnings.add("\"trace_verbose\" has no effect beyond \"trace\": messages within the server are not traced");
        }
        if (options.jetStream().limits().maxHaAssets() > 0) {
            warnings.add("\"max_ha_assets\" has no effect: streams share a few groups");
        }
        if (options.cluster().writeTimeout() == WriteTimeoutPolicy.CLOSE) {
            warnings.add("\"write_timeout\" of the cluster has no effect: " + UnsupportedParts.ONE_WRITE_POLICY);
        }
        return warnings;
    }
}
