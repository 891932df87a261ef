package dev.natsbroker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartCacheTest {

    private final List<String> lines = new ArrayList<>();

    private final ServerLog log = new ServerLog() {
        @Override
        public void write(Level level, String text) {
            lines.add(level.label() + ' ' + text);
        }

        @Override
        public boolean isEnabled(Level level) {
            return true;
        }
    };

    @Test
    void shouldWarnAClusterThatRunsWithTheCacheOfASingleServer() {
        new StartCache("/cache/core-1", "Make it", true).report(log, true);

        assertThat(lines)
                .containsExactly(
                        "WRN Running without the start cache for clusters, and so slower in the first minutes. Make it");
    }

    @Test
    void shouldWarnAClusterThatTheLauncherHasNotRecognized() {
        new StartCache("/cluster-a/core-1", null, true).report(log, true);

        assertThat(lines).singleElement().asString().startsWith("WRN").endsWith("have routes");
    }

    @Test
    void shouldNameACacheThatTheJvmHasRejected() {
        new StartCache("/cache/core-1", null, false).report(log, false);

        assertThat(lines).singleElement().asString().startsWith("INF").contains("has rejected /cache/core-1");
    }

    @Test
    void shouldSayNothingIfTheCacheIsUsedOrNoneIsWanted() {
        new StartCache("/cache/cluster-1", null, true).report(log, true);
        new StartCache(null, null, false).report(log, true);

        assertThat(lines).isEmpty();
    }
}
