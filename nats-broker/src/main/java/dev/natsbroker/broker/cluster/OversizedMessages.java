package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.SizeNotice;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/**
 * The messages that do not cross one connection because of their size, for which a server would close it. They are counted, and
 * {@linkplain SizeNotice reported} to whoever waits for them. Thread-safe.
 */
public final class OversizedMessages {
    private static final int SUBJECT_SHOWN_MAX = 256;

    /** For the sizes, the names of an account and a cluster, and the prefix of a reply subject. */
    private static final int LINE_RESERVE = 512;

    private final PeerConnection connection;

    OversizedMessages(PeerConnection connection) {
        this.connection = connection;
    }

    /** An upper bound for the length of the control line of {@code message}. */
    public static int lineLength(Message message, QueueNames queues) {
        return message.subjectLength()
                + message.replyLength()
                + (message.isShownAsAnother() ? message.shownLength() : 0)
                + PeerMessages.lengthOf(queues)
                + LINE_RESERVE;
    }

    /** The reason for a message whose {@link #lineLength} exceeds {@code max}. */
    public static String lineTooLong(int max) {
        return "subjects and queue names exceed the " + max + " bytes that max_control_line allows between servers";
    }

    /**
     * Records that {@code message} is not sent, and tells its publisher if that is a part of this server.
     *
     * @return what to send in its place, or null
     */
    public @Nullable Message withhold(Message message, Account account, String reason, DeliveryBatch batch) {
        batch.deniedForSize(reason);
        return drop(message, account, reason);
    }

    /**
     * Records that {@code message} goes no further.
     *
     * @return what to pass on in its place, or null
     */
    public @Nullable Message drop(Message message, Account account, String reason) {
        report(
                "A message on ",
                message.shownBuffer(),
                message.shownOffset(),
                message.shownLength(),
                reason,
                account.name());
        Message rejection = SizeNotice.rejectionOf(message, reason);
        if (rejection != null) {
            LoopContext loop = connection.loop();
            // Later, because the router of this thread is in use.
            loop.publishLater(
                    () -> loop.router().publish(rejection, loop.router().cacheOf(account), MessageSource.SYSTEM));
        }
        return SizeNotice.inPlaceOf(message, reason);
    }

    /** Whether the line that announces {@code key} fits into {@code lineMax}; logs it if not. */
    boolean mayAnnounce(InterestKey key, int lineMax) {
        byte[] subject = key.subject();
        byte[] queue = key.queue();
        boolean fits = subject.length + (queue == null ? 0 : queue.length) + LINE_RESERVE <= lineMax;
        if (!fits) {
            report("The subscription to ", subject, 0, subject.length, lineTooLong(lineMax), "");
        }
        return fits;
    }

    private void report(String what, byte[] subject, int offset, int length, String reason, String account) {
        String text = what + Subjects.quote(subject, offset, Math.min(length, SUBJECT_SHOWN_MAX))
                + " does not cross this connection: " + reason;
        connection.refused(Level.WARN, RefusalCause.TOO_LARGE_FOR_LINK.of(text).in(account));
    }
}
