package dev.natsbroker.broker.jetstream.peer;

/**
 * A running server that is older than the previous release, with what an operator is told about it.
 *
 * @param name its name
 * @param release the release that it runs
 */
public record OutdatedServer(String name, ReleaseNumber release) {

    /** Whether this server does not replicate with it; otherwise it only warns. */
    public boolean isRefused() {
        return release.isRefused();
    }

    /** What is allowed, and what follows for this server. */
    public String cause() {
        return "Release " + ReleaseNumber.OWN + " supports a mixed cluster only with release "
                + ReleaseNumber.OWN.previous() + ". "
                + (isRefused()
                        ? "It does not replicate or vote with that server, nor with any other of an earlier release while that one runs."
                        : "It still replicates with that server, but some features wait for its upgrade.");
    }

    /** How to go on. */
    public String remedy() {
        return "Stop all servers and start all with release " + ReleaseNumber.OWN
                + ", or "
                + (isRefused()
                        ? "replace the older ones one by one, with an outage until most are replaced"
                        : "finish the upgrade")
                + ". A rolling upgrade has to go release by release.";
    }

    /** All of it, for the log and the health check. */
    public String describe() {
        return "server '" + name + "' runs release " + release + ", which is too old. " + cause() + ' ' + remedy();
    }
}
