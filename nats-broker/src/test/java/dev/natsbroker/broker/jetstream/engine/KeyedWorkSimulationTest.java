package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

/** The rules of {@link KeyedWorkModel} and {@link AllFeaturesModel} on one server that crashes. */
@Tag("full")
class KeyedWorkSimulationTest {
    @Sweep(value = 20, varied = 4)
    void shouldKeepOrderAndEachPoisonMessageInOnePlace(long seed) throws IOException {
        CrashingServer server = new CrashingServer(seed, false);

        new KeyedWorkModel(server, server.random).run(1, seed % 2 == 0 ? "limits" : "workqueue", seed / 2 % 2 == 1);

        server.stop();
    }

    @Sweep(value = 30, varied = 8)
    void shouldAccountForEveryMessageWithAllFeaturesTogether(long seed) throws IOException {
        CrashingServer server = new CrashingServer(seed, seed % 3 == 0);

        new AllFeaturesModel(server, server.random, 1).run();

        server.stop();
    }
}
