package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches the publish permission checks for a client's most recent subjects, since publishers use few subjects but may have many rules. A
 * direct-mapped table, owned by the connection's event loop.
 */
final class PublishPermissionCache {
    private static final int CAPACITY = 32;

    /** Longer subjects would multiply the heap of a connection. */
    private static final int SUBJECT_MAX = 128;

    private final Permissions permissions;
    private final byte[] @Nullable [] subjects = new byte[CAPACITY] @Nullable [];
    private final boolean[] allowed = new boolean[CAPACITY];

    PublishPermissionCache(Permissions permissions) {
        this.permissions = permissions;
    }

    boolean mayPublish(byte[] subject, int offset, int length) {
        return mayPublishAsNamed(subject, offset, length)
                && !permissions.deniesPublishingAsAlias(subject, offset, length);
    }

    private boolean mayPublishAsNamed(byte[] subject, int offset, int length) {
        if (length > SUBJECT_MAX) {
            return permissions.mayPublishAsNamed(subject, offset, length);
        }
        int hash = Subjects.hash(subject, offset, length);
        int slot = (hash ^ (hash >>> 16)) & (CAPACITY - 1);
        byte[] known = subjects[slot];
        if (known != null && Arrays.equals(known, 0, known.length, subject, offset, offset + length)) {
            return allowed[slot];
        }
        boolean answer = permissions.mayPublishAsNamed(subject, offset, length);
        subjects[slot] = Arrays.copyOfRange(subject, offset, offset + length);
        allowed[slot] = answer;
        return answer;
    }
}
