package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.outbox.Wakeup.OwnRow;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Planner.Plan NOTHING = new Planner.SendOwn(List.of());

    private final AtomicLong time = new AtomicLong();
    private final Wakeup wakeup = new Wakeup();
    private final Planner planner = new Planner(POLL_INTERVAL, time::get);

    @BeforeEach
    void makeFirstPoll() {
        plan();
    }

    private Poll.Row own(long id, long keyHash) {
        String headers = "Nats-Msg-Id:" + id;
        wakeup.committed(new OwnRow(keyHash, headers, headers.length()));
        return new Poll.Row(id, keyHash, false, false, new OutboxRow(id, keyHash, "a", headers, new byte[0], 0));
    }

    private static Poll.Row other(long id, long keyHash) {
        return new Poll.Row(id, keyHash, false, false, null);
    }

    private Planner.Plan plan(Poll.Row... due) {
        planner.prepare(wakeup);
        return planner.plan(new Poll(List.of(due), false, false));
    }

    @Test
    void shouldSendOwnRowsAndLeaveOthersToTheirInstances() {
        Poll.Row own = own(2, 2);

        assertThat(plan(other(1, 1), own)).isEqualTo(new Planner.SendOwn(List.of(own.message())));
        assertThat(planner.untilNextPoll()).isEqualTo(Planner.FOR_OTHERS);
        assertThat(plan()).isEqualTo(NOTHING);
        assertThat(planner.untilNextPoll()).isEqualTo(POLL_INTERVAL);
    }

    @Test
    void shouldTakeTheLeaseForARowThatStays() {
        assertThat(plan(other(1, 1))).isEqualTo(NOTHING);

        time.addAndGet(Planner.FOR_OTHERS.toNanos());

        assertThat(plan(other(1, 1))).isEqualTo(new Planner.SendAll(false));
    }

    @Test
    void shouldSendAnOwnRowOnlyAfterTheEarlierOneOfItsKey() {
        Poll.Row own = own(2, 1);

        assertThat(plan(other(1, 1), own)).isEqualTo(NOTHING);
        assertThat(planner.untilNextPoll()).isLessThan(Planner.BEHIND_OTHERS);
        assertThat(plan(own)).isEqualTo(new Planner.SendOwn(List.of(own.message())));
    }

    @Test
    void shouldExpectOtherInstancesToBeSendingOnceItHasSeenThemDoSo() {
        Poll.Row own = own(3, 1);
        plan(other(1, 1), other(2, 1), own);

        time.addAndGet(Planner.BEHIND_OTHERS.toNanos());

        assertThat(plan(other(2, 1), own)).isEqualTo(new Planner.SendAll(true));
    }

    @Test
    void shouldLookAfterAnOwnRowThatTheHolderOfTheLeaseMayHaveMissed() {
        Poll.Row own = own(1, 1);
        planner.prepare(wakeup);
        assertThat(planner.plan(new Poll(List.of(other(1, 1)), false, true))).isEqualTo(new Planner.Leave());

        planner.leaveToHolder();

        assertThat(planner.untilNextPoll()).isLessThan(Planner.BEHIND_OTHERS);
        assertThat(plan(own)).isEqualTo(new Planner.SendOwn(List.of(own.message())));
    }

    @Test
    void shouldTakeTheLeaseAtOnceAfterASignalForAnyRow() {
        wakeup.signal();

        assertThat(plan(other(1, 1))).isEqualTo(new Planner.SendAll(false));
    }
}
