package dev.natsbroker.broker.account;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Schedules turn rollups on, whether or not the stream's owner wants them. So in such a stream, {@code Nats-Rollup: all} needs the permission to
 * purge it. Thread-safe; allocates only for a message with that header.
 */
final class StreamRollups {
    private static final byte[] LABEL = "Nats-Rollup:".getBytes(StandardCharsets.US_ASCII);

    private StreamRollups() {}

    /** The subject of a purge that the message amounts to, and that the user may not request; null if there is none. */
    static byte @Nullable [] denied(Permissions user, Account account, Message message) {
        if (!rollsUpAll(message)) {
            return null;
        }
        byte[] subject = Arrays.copyOfRange(
                message.subjectBuffer(), message.subjectOffset(), message.subjectOffset() + message.subjectLength());
        Stream<byte[]> own = purgesOf(account, subject).filter(purge -> !user.mayPublish(purge, 0, purge.length));
        Stream<byte[]> imported = account.captured().imports().stream()
                .flatMap(service -> Stream.ofNullable(service.exportedName(subject, 0, subject.length))
                        .flatMap(exported -> deniedBehindImport(user, account, service.exporter(), exported)));
        return Stream.concat(own, imported).findFirst().orElse(null);
    }

    /** The same for a message that has {@code subject} in the exporter's account, where the purge must be imported too. */
    static Stream<byte[]> deniedBehindImport(Permissions user, Account importer, Account exporter, byte[] subject) {
        return purgesOf(exporter, subject)
                .filter(purge -> importer.captured().imports().stream()
                        .filter(service -> service.exporter() == exporter)
                        .map(service -> service.localName(purge))
                        .filter(Objects::nonNull)
                        .noneMatch(name -> user.mayPublish(name, 0, name.length)));
    }

    private static Stream<byte[]> purgesOf(Account account, byte[] subject) {
        return account.captured()
                .schedulingStreams(subject)
                .map(stream -> ("$JS.API.STREAM.PURGE." + stream).getBytes(StandardCharsets.UTF_8));
    }

    /** The header counts wherever it stands, because a server on the way may repair a malformed block. Of its values, only "all" has an l. */
    static boolean rollsUpAll(Message message) {
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        for (int at = message.bodyOffset(); at + LABEL.length < end; at++) {
            if (bytes[at] == 'N' && Subjects.equal(LABEL, 0, bytes, at, LABEL.length)) {
                int lineEnd = HeaderLines.lineEnd(bytes, at, end);
                for (at += LABEL.length; at < lineEnd; at++) {
                    if (bytes[at] == 'l' || bytes[at] == 'L') {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
