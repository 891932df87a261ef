package dev.natsbroker.bench.faults;

import java.util.List;

/** Clients that use one stream and remember what they were told. */
interface Workload {

    ManagedStream stream();

    /** Ends the writing. */
    void stop();

    /** Reads the replicas on these servers, and returns the promises that were broken. */
    List<String> check(List<String> servers);

    /** What was done, in numbers. */
    String summary();
}
