package dev.natsbroker.broker.jetstream.peer;

/**
 * A running server that is older than the previous release, with what an operator is told about it.
 *
 * @param name its name
 * @param release the release that it runs
 */
public record OutdatedServer(String name, ReleaseNumber release) {

    /** What is allowed, and what follows for this server. */
    public String cause() {
        return "Release " + ReleaseNumber.OWN + " supports a mixed cluster only with release "
                + ReleaseNumber.OWN.previous() + ". "
                + "While the old server is running, servers of this release do not replicate or vote with any server of an earlier release.";
    }

    /** How to go on. */
    public String remedy() {
        return "Stop all servers and start all with release " + ReleaseNumber.OWN
                + ". Alternatively, upgrade the older servers one by one, which causes an outage until a majority is upgraded"
                + ". Next time, upgrade release by release to avoid this.";
    }

    /** All of it, for the log and the health check. */
    public String describe() {
        return "server '" + name + "' runs release " + release + ", which is too old. " + cause() + ' ' + remedy();
    }
}
