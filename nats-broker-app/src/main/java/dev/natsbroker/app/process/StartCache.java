package dev.natsbroker.app.process;

import dev.natsbroker.broker.runtime.ServerLog;
import org.jspecify.annotations.Nullable;

/**
 * What the launcher has found out about the start cache. Without it a server works, but spends half of its first minutes in the compiler.
 *
 * @param file the cache that the JVM was given
 * @param advice how the operator gets the cache for this kind of server, if that is missing
 * @param isMapped whether the JVM uses a cache
 */
public record StartCache(@Nullable String file, @Nullable String advice, boolean isMapped) {

    private static final String FOR_CLUSTERS = "cluster-";

    /** Reads the system properties that the launcher and the JVM have set. */
    public static StartCache ofThisProcess() {
        return new StartCache(
                System.getProperty("natsbroker.cache.file"),
                System.getProperty("natsbroker.cache.advice"),
                System.getProperty("java.vm.info", "").contains("sharing"));
    }

    /** Logs why the server runs without its cache, if it does; as a warning in a cluster, where that costs most. */
    public void report(ServerLog log, boolean isClustered) {
        String problem = problem(isClustered);
        if (problem != null && isClustered) {
            log.warn(problem);
        } else if (problem != null) {
            log.info(problem);
        }
    }

    private @Nullable String problem(boolean isClustered) {
        String wanted = isClustered ? "the start cache for clusters" : "a start cache";
        String effect = "Running without " + wanted + ", and so slower in the first minutes. ";
        if (advice != null) {
            return effect + advice;
        }
        if (file != null && !isMapped) {
            return effect + "The JVM has rejected " + file
                    + ": add -Xlog:aot,cds to NATS_SERVER_JAVA_OPTS to see why, or run 'nats-server --make-cache'";
        }
        if (file != null && isClustered && !file.startsWith(FOR_CLUSTERS, file.lastIndexOf('/') + 1)) {
            return effect + "The launcher chooses it if the flags or the configuration file have routes";
        }
        return null;
    }
}
