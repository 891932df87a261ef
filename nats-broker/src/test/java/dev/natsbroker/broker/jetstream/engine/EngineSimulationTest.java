package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.journal.MemoryLogs;
import dev.natsbroker.broker.runtime.Sweep;
import org.junit.jupiter.api.Tag;

/** Nothing that was acknowledged is lost, whenever the server or its machine ends. */
@Tag("full")
class EngineSimulationTest {
    @Sweep(value = 60, varied = 20)
    void shouldKeepWhatItHasAcknowledged(long seed) throws Exception {
        new EngineSimulation(seed).run();
    }

    @Sweep(value = 15, varied = 4)
    void shouldPassNoMessageThatItCannotRead(long seed) throws Exception {
        new EngineSimulation(seed).runWithReadErrors();
    }

    @Sweep(value = 20, varied = 4)
    void shouldKeepItWhenEncrypted(long seed) throws Exception {
        new EngineSimulation(seed).runEncryptedFrom(0);
    }

    @Sweep(10)
    void shouldKeepItWhenItBecomesEncrypted(long seed) throws Exception {
        new EngineSimulation(seed).runEncryptedFrom(2);
    }

    @Sweep(value = 20, varied = 4)
    void shouldKeepItInCompressedSegments(long seed) throws Exception {
        new EngineSimulation(seed).compressingSegments().run();
    }

    @Sweep(6)
    void shouldKeepItInCompressedSegmentsThatBecomeEncrypted(long seed) throws Exception {
        new EngineSimulation(seed).compressingSegments().runEncryptedFrom(2);
    }

    /** The log's port is enough: nothing of the engine needs the local journal. */
    @Sweep(20)
    void shouldAnswerTheSameOnLogsInMemory(long seed) throws Exception {
        new EngineSimulation(seed).runOn(new MemoryLogs(seed));
    }
}
