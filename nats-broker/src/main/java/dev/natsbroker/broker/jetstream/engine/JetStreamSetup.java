package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.LimitOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.engine.disk.StorageParts;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * JetStream's dependencies on its server.
 *
 * @param options the options of JetStream
 * @param server the server's names
 * @param limits what a message and a connection may use
 * @param control the control lane, which owns the registries of the accounts
 * @param controlIntake delivers messages to the control lane
 * @param laneFactory creates the lanes of the streams
 * @param acksOfSecondForm whether acknowledgement subjects name domain and account
 * @param clock the broker's clock
 * @param random a thread-safe random source
 * @param log the operational log
 * @param disk the file layer
 * @param storage the file layout and the I/O executors; shut down by {@link JetStream#stop}
 * @param systemAccount the system account, if there is one; callable from any thread
 */
public record JetStreamSetup(
        JetStreamOptions options,
        ServerNames server,
        LimitOptions limits,
        Lane control,
        LaneIntake controlIntake,
        LaneFactory laneFactory,
        boolean acksOfSecondForm,
        BrokerClock clock,
        RandomGenerator random,
        ServerLog log,
        Disk disk,
        StorageParts storage,
        Supplier<@Nullable Account> systemAccount) {
    JetStreamSetup withDisk(Disk other) {
        return new JetStreamSetup(
                options,
                server,
                limits,
                control,
                controlIntake,
                laneFactory,
                acksOfSecondForm,
                clock,
                random,
                log,
                other,
                storage,
                systemAccount);
    }
}
