package dev.natsbroker.broker.account;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets only those name the target of a schedule who could publish there themselves. A message is checked only where a stream may take it for a
 * schedule, because deliveries and responses carry the headers of stored ones. Every mention of the header counts, because a server on the way
 * may repair the lines of a malformed block. Thread-safe; allocates only for a schedule that is denied or goes through an import.
 */
public final class ScheduleTargets {
    private static final byte[] HEADER = "Nats-Schedule-Target:".getBytes(StandardCharsets.US_ASCII);
    private static final int NONE = -1;

    private ScheduleTargets() {}

    /** A target that a client may not name; null if there is none. */
    public static byte @Nullable [] deniedForClient(Permissions user, Account account, Message message) {
        return denied(user, account, message, hasUnknownStreams(account));
    }

    /** A target that a leaf node may not name; null if there is none. It passes on what its streams hold, so only known streams count. */
    static byte @Nullable [] deniedForLeafNode(Permissions leafNode, Account account, Message message) {
        return denied(leafNode, account, message, false);
    }

    /**
     * A target that none of the importer's imports from {@code exporter} leads to; null if there is none.
     *
     * @param subject begins with the subject of the request in the exporting account
     */
    public static byte @Nullable [] notImported(
            Account importer, Account exporter, Message request, byte[] subject, int length) {
        int start = next(request, request.bodyOffset());
        if (start == NONE || importer == exporter || !maySchedule(exporter, request, subject, length)) {
            return null;
        }
        for (; start != NONE; start = next(request, start)) {
            byte[] target = Arrays.copyOfRange(request.buffer(), start, end(request, start));
            if (localNames(importer, exporter, target).isEmpty()) {
                return target;
            }
        }
        return null;
    }

    private static byte @Nullable [] denied(Permissions user, Account account, Message message, boolean mayLeave) {
        for (int start = next(message, message.bodyOffset()); start != NONE; start = next(message, start)) {
            int stop = end(message, start);
            if (!allows(user, account, message, start, stop, mayLeave)) {
                return Arrays.copyOfRange(message.buffer(), start, stop);
            }
        }
        return null;
    }

    /** Behind an import, the target is a subject of the exporter, for which the user has another name. */
    private static boolean allows(
            Permissions user, Account account, Message message, int start, int stop, boolean mayLeave) {
        byte[] subject = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        boolean isImported = false;
        List<ImportedService> imports = account.captured().imports();
        for (int i = 0; i < imports.size(); i++) {
            Account exporter = imports.get(i).exporter();
            byte[] exported = imports.get(i).exportedName(subject, offset, length);
            if (exported == null) {
                continue;
            }
            isImported = true;
            if ((exporter.mappings() != null || maySchedule(exporter, message, exported, exported.length))
                    && localNames(account, exporter, Arrays.copyOfRange(message.buffer(), start, stop)).stream()
                            .noneMatch(name -> user.mayPublish(name, 0, name.length))) {
                return false;
            }
        }
        boolean mayBeStored = (mayLeave && !isImported) || account.captured().takeSchedules(subject, offset, length);
        return !mayBeStored || user.mayPublish(message.buffer(), start, stop - start);
    }

    /** The subjects of the importer that lead to a subject of the exporter. */
    private static List<byte[]> localNames(Account importer, Account exporter, byte[] subject) {
        return importer.captured().imports().stream()
                .filter(service -> service.exporter() == exporter)
                .map(service -> service.localName(subject))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Whether a stream may take a request that enters {@code account} for a schedule, also behind a further import. */
    private static boolean maySchedule(Account account, Message request, byte[] subject, int length) {
        return account.captured().takeSchedules(subject, 0, length)
                || account.captured().isImported(subject, 0, length)
                || (hasUnknownStreams(account) && !request.awaitsAck());
    }

    private static boolean hasUnknownStreams(Account account) {
        return account.captured().isPartial() || account.leafNodes().here() > 0;
    }

    /** Where the next target that is not empty begins. */
    private static int next(Message message, int from) {
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        for (int at = from; at < end - HEADER.length; at++) {
            if (bytes[at] == 'N' && Subjects.equal(HEADER, 0, bytes, at, HEADER.length)) {
                int start = at + HEADER.length;
                int stop = end(message, start);
                while (start < stop && bytes[start] == ' ') {
                    start++;
                }
                if (start < stop) {
                    return start;
                }
            }
        }
        return NONE;
    }

    private static int end(Message message, int start) {
        return HeaderLines.lineEnd(message.buffer(), start, message.bodyOffset() + message.headersLength());
    }
}
