package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.random.RandomGenerator;

/**
 * The broker's external dependencies, which tests may replace.
 *
 * @param clock the only source of time
 * @param random a thread-safe source of random numbers
 * @param log the server's log
 * @param disk the file layer
 * @param machine creates sockets and threads
 * @param interceptors inject faults
 */
public record Environment(
        BrokerClock clock,
        RandomGenerator random,
        ServerLog log,
        Disk disk,
        Machine machine,
        Interceptors interceptors) {

    public Environment withLog(ServerLog other) {
        return new Environment(clock, random, other, disk, machine, interceptors);
    }
}
