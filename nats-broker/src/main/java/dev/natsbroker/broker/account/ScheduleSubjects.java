package dev.natsbroker.broker.account;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets only those name the target of a schedule, or cancel one, who could publish there themselves, and only those name a source who have access
 * to it. A message is checked only where a stream may take it for a schedule, because deliveries and responses carry the headers of stored ones.
 * Thread-safe; allocates only for a schedule that goes through an import, or names a subject that its user may not publish to.
 */
public final class ScheduleSubjects {
    private static final Permissions UNRESTRICTED = Permissions.of(PermissionOptions.allowAll());

    private static final HeaderEdit WITHOUT_CANCELLATION =
            HeaderEdit.removing(HeaderGuard.of("Nats-Scheduler", "Nats-Schedule-Next"));

    private ScheduleSubjects() {}

    /** A subject that a client may not name; null if there is none. */
    public static byte @Nullable [] deniedForClient(Permissions user, Account account, Message message) {
        return denied(user, account, message, hasUnknownStreams(account));
    }

    /** A subject that a leaf node may not name; null if there is none. It passes on what its streams hold, so only known streams count. */
    static byte @Nullable [] deniedForLeafNode(Permissions leafNode, Account account, Message message) {
        return denied(leafNode, account, message, false);
    }

    /**
     * A subject that the importer does not import from {@code exporter}; null if there is none.
     *
     * @param subject begins with the subject of the request in the exporting account
     */
    public static byte @Nullable [] notImported(
            Account importer, Account exporter, Message request, byte[] subject, int length) {
        if (importer != exporter && StreamRollups.rollsUpAll(request)) {
            Optional<byte[]> purge = StreamRollups.deniedBehindImport(
                            UNRESTRICTED, importer, exporter, Arrays.copyOf(subject, length))
                    .findFirst();
            if (purge.isPresent()) {
                return purge.get();
            }
        }
        int at = ScheduleHeader.first(request);
        if (at == ScheduleHeader.NONE || importer == exporter || !maySchedule(exporter, request, subject, length)) {
            return null;
        }
        boolean mayCancel = ScheduleHeader.mayCancel(request);
        for (; at != ScheduleHeader.NONE; at = ScheduleHeader.after(request, at)) {
            ScheduleHeader header = ScheduleHeader.at(request, at);
            if (header != ScheduleHeader.SCHEDULER || mayCancel) {
                byte[] named = header.copy(request, at);
                if (!allowsImported(UNRESTRICTED, importer, exporter, header, named)) {
                    return named;
                }
            }
        }
        return null;
    }

    /**
     * A request that names a subject which is {@linkplain #notImported not imported}, without the headers that cancel a schedule. The message of
     * every schedule that fires once has them, so it must reach a service. It stays as it is if a stream is known to take it for a cancellation.
     */
    public static Message withoutCancellation(Account exporter, Message request, byte[] subject, int length) {
        return exporter.captured().takeSchedules(subject, 0, length)
                ? request
                : WITHOUT_CANCELLATION.applyIfClaimed(request);
    }

    private static byte @Nullable [] denied(Permissions user, Account account, Message message, boolean mayLeave) {
        int at = ScheduleHeader.first(message);
        boolean mayCancel = at != ScheduleHeader.NONE && ScheduleHeader.mayCancel(message);
        for (; at != ScheduleHeader.NONE; at = ScheduleHeader.after(message, at)) {
            ScheduleHeader header = ScheduleHeader.at(message, at);
            if ((header != ScheduleHeader.SCHEDULER || mayCancel) && !allows(user, account, message, at, mayLeave)) {
                return header.copy(message, at);
            }
        }
        return StreamRollups.denied(user, account, message);
    }

    private static boolean allows(Permissions user, Account account, Message message, int at, boolean mayLeave) {
        ScheduleHeader header = ScheduleHeader.at(message, at);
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
                    && !allowsImported(user, account, exporter, header, header.copy(message, at))) {
                return false;
            }
        }
        boolean mayBeStored = (mayLeave && !isImported)
                || account.captured().takeSchedules(subject, offset, length)
                || account.captured().isStoredByImporter(subject, offset, length);
        if (!mayBeStored) {
            return true;
        }
        int start = header.start(message, at);
        return mayName(user, header, message.buffer(), start, ScheduleHeader.end(message, at) - start)
                || (header == ScheduleHeader.SOURCE && mayRead(user, account, header.copy(message, at)));
    }

    /** Those who publish to a subject may sample it, unless they are expressly kept from reading it. */
    private static boolean mayName(Permissions user, ScheduleHeader header, byte[] subject, int offset, int length) {
        return user.mayPublish(subject, offset, length)
                && (header != ScheduleHeader.SOURCE || user.mayReceive(subject, offset, length, null));
    }

    private static boolean mayRead(Permissions user, Account account, byte[] source) {
        String suffix = '.' + new String(source, StandardCharsets.UTF_8);
        return user.maySubscribeTo(source, 0, source.length)
                || account.captured()
                        .schedulingStreams(source)
                        .map("$JS.API.DIRECT.GET."::concat)
                        .flatMap(request -> Stream.of(request, request + suffix))
                        .map(request -> request.getBytes(StandardCharsets.UTF_8))
                        .anyMatch(request -> user.mayPublish(request, 0, request.length));
    }

    /** Behind an import, a header names a subject of the exporter, for which the user has other names. */
    private static boolean allowsImported(
            Permissions user, Account importer, Account exporter, ScheduleHeader header, byte[] subject) {
        boolean mayName = importer.captured().imports().stream()
                .filter(service -> service.exporter() == exporter)
                .map(service -> service.localName(subject))
                .filter(Objects::nonNull)
                .anyMatch(name -> mayName(user, header, name, 0, name.length));
        return mayName || (header == ScheduleHeader.SOURCE && maySubscribe(user, importer, exporter, subject));
    }

    private static boolean maySubscribe(Permissions user, Account importer, Account exporter, byte[] subject) {
        return importer.captured().streamImports().stream()
                .filter(stream -> stream.exporter() == exporter)
                .map(StreamImport::subjects)
                .filter(subjects -> Subjects.matches(subjects.fromPattern(), subject))
                .map(subjects -> subjects.map(subject, 0, subject.length))
                .anyMatch(name -> user.maySubscribeTo(name, 0, name.length));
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
}
