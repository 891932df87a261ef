package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;

/** Discards the entries that the owner no longer needs, but for a tail that other members may need. Each method names its thread. */
final class LogCompaction {

    private static final int REVIEW_TICKS = 50;

    private final GroupContext group;
    private final NodeTasks tasks;
    private final LogStore store;
    private final GroupProgress progress;
    private final ServerBudget.Part files;
    private int ticks;
    private long reviewedFile = -1;

    LogCompaction(GroupContext group, NodeTasks tasks, LogStore store, GroupProgress progress) {
        this.group = group;
        this.tasks = tasks;
        this.store = store;
        this.progress = progress;
        this.files = group.files;
    }

    /** Called by the worker. An idle log gets no checkpoint, and still has to make room for the others. */
    void tick() {
        files.hold(heldBytes());
        ticks = (ticks + 1) % REVIEW_TICKS;
        if (ticks == 0 && files.isShared()) {
            tasks.inBackground(this::review);
        }
    }

    private void review() throws IOException {
        if (group.hasReleasedLog()) {
            compact();
        }
        if (store.newestFile() == reviewedFile) {
            store.deleteSpares();
        }
        reviewedFile = store.newestFile();
    }

    /** Called in the background. */
    void compact() throws IOException {
        long tailBytes = group.host.tuning().tailBytes();
        store.forget(group.dispensable(), tailBytes);
        // The tail is retained for lagging members, and for a repair from an older checkpoint than this one. If
        // neither can occur, its files are best recycled for the next entries.
        store.forget(Math.min(group.dispensable(), progress.oldestCheckpoint()), 0);
        long room = files.room(tailBytes);
        if (heldBytes() > room) {
            store.shrink(group.dispensable(), room);
            files.hold(heldBytes());
        }
    }

    private long heldBytes() {
        return store.bytes() + store.spareBytes();
    }
}
