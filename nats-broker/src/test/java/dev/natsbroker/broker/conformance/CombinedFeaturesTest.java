package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.natsbroker.broker.runtime.Sweep;
import io.nats.client.Connection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every use of a stream, through whatever lies between it and its user: routes, gateways, leaf nodes, domains, imports, mappings and
 * permissions. The same seeds run on nats-servers, which have to give the same results.
 */
class CombinedFeaturesTest {
    private static final int SEEDS = 27;

    @Sweep(value = SEEDS, first = 7)
    void shouldServeAUserWhereverItIs(long seed, @TempDir Path folder) throws Exception {
        run(seed, EmbeddedServer::startInRealTime, folder);
    }

    @Nested
    @WithNatsServer
    class OnNatsServers {
        @Sweep(value = SEEDS, first = 7)
        void shouldHaveTheSameResults(long seed, @TempDir Path folder) throws Exception {
            run(seed, ReferenceServer::start, folder);
        }
    }

    private static void run(long seed, Function<String, TestServer> launcher, Path folder)
            throws IOException, InterruptedException {
        Installation.Plan plan = Installation.Plan.of(seed);
        List<StreamUser.Use> uses = Arrays.asList(StreamUser.Use.values());
        Collections.shuffle(uses, new Random(seed));
        try (Installation installation = new Installation(plan, launcher, folder)) {
            installation.start();
            Connection owner = installation.connectOwner();
            Connection user = installation.connectUser();
            try {
                StreamUser streams = new StreamUser(installation, owner, user);
                assertThatCode(streams::prepare).as("seed %d: %s", seed, plan).doesNotThrowAnyException();
                for (StreamUser.Use use : uses) {
                    assertThatCode(() -> streams.run(use))
                            .as("seed %d: %s in %s", seed, use, plan)
                            .doesNotThrowAnyException();
                }
            } finally {
                owner.close();
                user.close();
            }
        }
    }
}
