package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import java.util.List;

/** A block that the owner has proposed in a term, and how much of it has been appended. Used by one thread at a time. */
final class Proposal {

    private final long term;
    private final List<Blocks.Part> parts;
    private int appended;
    private long lastIndex;

    Proposal(long term, byte[] block) {
        this.term = term;
        this.parts = Blocks.split(block);
    }

    long term() {
        return term;
    }

    int appendedParts() {
        return appended;
    }

    boolean isAppended() {
        return appended == parts.size();
    }

    Blocks.Part nextPart() {
        return parts.get(appended);
    }

    /** Records that the next part is appended at {@code index}, or else returns false and restarts from the first part. */
    boolean admitAt(long index) {
        if (appended > 0 && index != lastIndex + 1) {
            appended = 0; // a configuration entry has intervened, so readers skip the earlier parts
            return false;
        }
        lastIndex = index;
        appended++;
        return true;
    }

    /** The position of the latest part. */
    LogPosition lastMark() {
        return new LogPosition(term, lastIndex);
    }
}
