package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.engine.encryption.EncryptedDisks;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;

/** The Raft log on the engine's encrypting disk. */
class EncryptedLogStoreTest {
    private final LogStoreTest encrypted = new LogStoreTest() {
        @Override
        Disk over(SimulatedDisk simulated) {
            return EncryptedDisks.over(simulated);
        }
    };

    @Sweep(20)
    void shouldKeepWhatWasSyncedWhenEncrypted(long seed) throws IOException {
        encrypted.shouldKeepWhatWasSyncedWheneverThePowerIsCut(seed);
    }
}
