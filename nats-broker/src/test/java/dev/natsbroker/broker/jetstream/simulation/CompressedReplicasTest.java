package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each server decides by itself whether it compresses the segments of its replicas. */
@Tag("full")
class CompressedReplicasTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SharedGroup group =
            new SharedGroup(1, 3, Integer.MAX_VALUE, world -> world.compressing.addAll(List.of("S1", "S2")));

    @Test
    void shouldCompressOnLeadersAndFollowersThatHaveTheOption() throws IOException {
        group.fill("s", 1, 20, 200);

        group.world.runFor(MINUTE);

        assertThat(compressedSegmentsOf("S1")).isNotEmpty();
        assertThat(compressedSegmentsOf("S2")).isNotEmpty();
        assertThat(compressedSegmentsOf("S3")).isEmpty();
    }

    @Test
    void shouldLeaveAStreamWithoutCompressionAlone() throws IOException {
        group.client.insist("STREAM.CREATE.plain", "{'name':'plain','num_replicas':3}", any -> true);
        group.fill("plain", 1, 20, 200);

        group.world.runFor(MINUTE);

        assertThat(compressedSegmentsOf("S1")).isEmpty();
    }

    private List<Path> compressedSegmentsOf(String server) throws IOException {
        var disk = group.world.servers.get(server).disk;
        List<Path> compressed = new ArrayList<>();
        for (Path path : disk.files(file -> file.toString().endsWith(".seg"))) {
            try (SegmentFile file = SegmentFile.openExisting(disk, path)) {
                if (file.compressed() != null) {
                    compressed.add(path);
                }
            }
        }
        return compressed;
    }
}
