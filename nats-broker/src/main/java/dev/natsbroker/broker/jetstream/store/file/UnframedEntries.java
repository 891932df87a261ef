package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;

/**
 * Entries from after the last block of a journal. They may be of a block whose header is lost, but also of one that found no space, or of
 * an older use of the file. So only messages count that are newer than all others, and a group only if it is whole and has nothing but
 * these: what else it did cannot be proven. Owned by the recovering thread.
 */
final class UnframedEntries {
    private final GroupReplay groups;
    /** Whether the last entry was a newer message. */
    private boolean isFollowing;
    /** Whether the rest of a group is left out. */
    private boolean isLeavingOut;

    private boolean hasAny;

    UnframedEntries(GroupReplay groups) {
        this.groups = groups;
    }

    /** Takes a message that is proven intact, and newer than all others. */
    void takeMessage(byte[] bytes, int offset, int length, long position) {
        hasAny = true;
        isFollowing = !isLeavingOut;
        if (isFollowing) {
            groups.take(JournalEntries.APPEND, bytes, offset, length, position);
        }
    }

    /** Takes anything else. */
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

    /** There are no more; the journal of another lane may follow. */
    void end() {
        if (hasAny) {
            groups.cut();
        }
        hasAny = false;
        isFollowing = false;
        isLeavingOut = false;
    }
}
