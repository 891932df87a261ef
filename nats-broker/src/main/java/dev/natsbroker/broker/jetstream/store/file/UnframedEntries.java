package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;

/**
 * Salvages entries found after the last block of a journal. They may belong to a block whose header is lost, but also to one that ran out of
 * space, or to an earlier use of the file. So only messages newer than all others are accepted, and a group only if it is complete and
 * consists solely of such messages: other changes cannot be verified. Owned by the recovering thread.
 */
final class UnframedEntries {
    private final GroupReplay groups;
    /** Whether the last entry was a newer message. */
    private boolean isFollowing;
    /** Whether the rest of a group is skipped. */
    private boolean isLeavingOut;

    private boolean hasAny;

    UnframedEntries(GroupReplay groups) {
        this.groups = groups;
    }

    /** Accepts a message that is proven intact, and newer than all others. */
    void takeMessage(byte[] bytes, int offset, int length, long position) {
        hasAny = true;
        isFollowing = !isLeavingOut;
        if (isFollowing) {
            groups.take(JournalEntries.APPEND, bytes, offset, length, position);
        }
    }

    /** Handles any other entry. */
    void takeOther(byte type, byte[] bytes, int offset, int length, long position) {
        hasAny = true;
        if (type == JournalEntries.GROUP_BEGIN || type == JournalEntries.GROUP_END && isFollowing) {
            groups.take(type, bytes, offset, length, position);
            isLeavingOut = false;
        } else {
            isLeavingOut = type != JournalEntries.GROUP_END && (isLeavingOut || groups.isOpen());
            groups.cut();
        }
        isFollowing = false;
    }

    /** Ends the entries of this journal; the journal of another lane may follow. */
    void end() {
        if (hasAny) {
            groups.cut();
        }
        hasAny = false;
        isFollowing = false;
        isLeavingOut = false;
    }
}
