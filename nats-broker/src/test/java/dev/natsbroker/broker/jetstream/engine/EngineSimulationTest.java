package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.journal.MemoryLogs;
import dev.natsbroker.broker.runtime.Sweep;
import org.junit.jupiter.api.Tag;

/** Nothing that was acknowledged is lost, whenever the server or its machine ends. */
@Tag("full")
class EngineSimulationTest {
    @Sweep(60)
    void shouldKeepWhatItHasAcknowledged(long seed) throws Exception {
        new EngineSimulation(seed).run();
    }

    @Sweep(15)
    void shouldPassNoMessageThatItCannotRead(long seed) throws Exception {
        new EngineSimulation(seed).runWithReadErrors();
    }

    @Sweep(20)
    void shouldKeepItWhenEncrypted(long seed) throws Exception {
        new EngineSimulation(seed).runEncryptedFrom(0);
    }

    @Sweep(10)
    void shouldKeepItWhenItBecomesEncrypted(long seed) throws Exception {
        new EngineSimulation(seed).runEncryptedFrom(2);
    }

    /** The log's port is enough: nothing of the engine needs the local journal. */
    @Sweep(20)
    void shouldAnswerTheSameOnLogsInMemory(long seed) throws Exception {
        new EngineSimulation(seed).runOn(new MemoryLogs(seed));
    }
}
