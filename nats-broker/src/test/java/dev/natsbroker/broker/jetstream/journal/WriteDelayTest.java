package dev.natsbroker.broker.jetstream.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Publishes, which are awaited, beside the acks of a consumer, which are not. */
class WriteDelayTest {
    private static final long PUBLISHES = 1;
    private static final long ACKS = 2;
    private static final int LONG_RUN = 20;

    private final JournalRig rig = new JournalRig(
            1, new JournalOptions(1 << 20, 1024, 1 << 20, 4, 2, SyncPolicy.ALWAYS, Duration.ofSeconds(1)));

    WriteDelayTest() throws IOException {}

    private void publishAndAck() {
        rig.appendDurably(PUBLISHES, 10);
        rig.append(ACKS, 10);
        rig.journal.commit(false);
    }

    private void endPeriod() {
        rig.lane.fireTimers();
        rig.journal.commit(false);
        rig.settle();
    }

    private void publishSteadily() {
        for (int i = 0; i < LONG_RUN; i++) {
            publishAndAck();
            endPeriod();
        }
    }

    private List<Long> acksAfterAKill() throws IOException {
        rig.disk = rig.disk.image(false);
        rig.recover();
        return rig.numbers(ACKS);
    }

    @Test
    void shouldWriteAndSyncOnceForEachPublish() {
        publishSteadily();
        long before = rig.disk.operations();

        publishSteadily();

        assertThat(rig.disk.operations() - before).isEqualTo(2 * LONG_RUN);
    }

    @Test
    void shouldWriteTheLastAckWhenThePublishesEnd() throws IOException {
        publishSteadily();

        endPeriod();

        assertThat(acksAfterAKill()).hasSize(LONG_RUN);
    }

    @Test
    void shouldSyncTheLastAckWhenThePublishesEnd() {
        publishSteadily();

        endPeriod();
        endPeriod();

        assertThat(rig.journal.forcedPosition()).isEqualTo(rig.journal.position());
    }

    @Test
    void shouldSyncAConfirmedAckAtOnce() throws IOException {
        publishSteadily();

        rig.appendDurably(ACKS, 10);

        rig.crashAndRecover();
        assertThat(rig.numbers(ACKS)).hasSize(LONG_RUN + 1);
    }

    @Test
    void shouldWriteAcksAtOnceBetweenOccasionalPublishes() throws IOException {
        for (int i = 0; i < LONG_RUN; i++) {
            endPeriod();
            endPeriod();
            publishAndAck();
        }

        assertThat(acksAfterAKill()).hasSize(LONG_RUN);
    }

    @Test
    void shouldWriteAcksAtOnceWhileTheClockOfATestStands() throws IOException {
        for (int i = 0; i < LONG_RUN; i++) {
            publishAndAck();
        }

        assertThat(acksAfterAKill()).hasSize(LONG_RUN);
    }
}
