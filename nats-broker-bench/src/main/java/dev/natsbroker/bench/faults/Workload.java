package dev.natsbroker.bench.faults;

import java.util.List;

/** Clients that use one stream and record the responses they receive. */
interface Workload {

    ManagedStream stream();

    /** Stops writing. */
    void stop();

    /** Reads the replicas on these servers, and returns the violations. */
    List<String> check(List<String> servers);

    /** A summary of the operation counts. */
    String summary();
}
