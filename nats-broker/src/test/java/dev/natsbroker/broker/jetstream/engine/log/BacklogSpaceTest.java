package dev.natsbroker.broker.jetstream.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.ServerBudget;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BacklogSpaceTest {

    private static final long MIB = 1 << 20;
    private static final int CHUNKS = 256;

    private final ServerBudget messages = new ServerBudget(ServerBudget.USUAL_GROUPS);
    private final ServerBudget buffers = new ServerBudget(ServerBudget.USUAL_GROUPS);
    private final List<BacklogSpace> lanes =
            Stream.generate(this::newSpace).limit(32).toList();
    private final BacklogSpace last = lanes.get(31);

    private BacklogSpace newSpace() {
        BacklogSpace space = new BacklogSpace(48 * MIB);
        space.shareWithLanes(messages, buffers);
        return space;
    }

    private static void grow(List<BacklogSpace> spaces, long bytes) {
        for (BacklogSpace space : spaces) {
            space.resized(0, bytes);
            space.review();
        }
    }

    @Test
    void shouldLeaveEachOfThreeBusyLanesItsLimits() {
        grow(lanes.subList(0, 2), 47 * MIB);
        grow(List.of(last), 15 * MIB);

        assertThat(last.isCrowded()).isFalse();
        assertThat(lanes).noneMatch(BacklogSpace::isFull);
    }

    @Test
    void shouldPausePublishersBeforeItRejectsWhenManyLanesAreBusy() {
        grow(lanes, 3 * MIB);

        assertThat(last.isCrowded()).isTrue();
        assertThat(last.isFull()).isFalse();

        grow(lanes, 4 * MIB);

        assertThat(last.isFull()).isTrue();
    }

    @Test
    void shouldNotPauseAQuietLaneAmongBusyOnes() {
        grow(lanes.subList(0, 31), 10 * MIB);
        grow(List.of(last), MIB);

        assertThat(last.isCrowded()).isFalse();
    }

    @Test
    void shouldKeepAllSpareChunksOfAFewLanesButNotOfMany() {
        List<Long> reused = lanes.stream().map(BacklogSpaceTest::reusedChunks).toList();

        assertThat(reused.subList(0, 4)).containsOnly((long) CHUNKS);
        assertThat(reused.get(31)).isBetween(1L, CHUNKS / 4L);
    }

    /** Leaves the space with the chunks that it has kept. */
    private static long reusedChunks(BacklogSpace space) {
        Set<byte[]> given = Collections.newSetFromMap(new IdentityHashMap<>());
        Stream.generate(space::takeChunk).limit(CHUNKS).forEach(given::add);
        given.forEach(space::giveBack);
        space.review();
        return Stream.generate(space::takeChunk)
                .limit(CHUNKS)
                .filter(given::contains)
                .count();
    }
}
