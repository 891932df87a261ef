package dev.natsbroker.broker.monitoring.refusals;

import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import java.util.List;

/** The assertion of a test that provokes a refusal. {@code RefusalCauseTest} looks for a call of it with each cause. */
public final class Counted {
    private Counted() {}

    /** Waits until the cause has been counted, and returns its latest refusal. */
    public static Refusal assertCounted(Refusals refusals, RefusalCause cause) {
        Await.until(cause + " is counted", () -> refusals.total(cause) > 0);
        List<RecentRefusals> recent = refusals.recent(cause);
        return recent.get(recent.size() - 1).last();
    }
}
