package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.CapturedSubjects;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;

/**
 * Judges the subject that a delivery from the remote server carries in its reply subject. Streams and the API act on that one, although the
 * permissions were checked for the subject that the message was sent to. Allocates nothing.
 */
final class CarriedSubjects {
    private CarriedSubjects() {}

    /** No consumer delivers to an API. A stream may get a delivery, unless that is a write to a subject which is not permitted. */
    static boolean isDenied(Message message, LeafRules rules) {
        if (!message.isShownAsAnother()) {
            return false;
        }
        byte[] b = message.subjectBuffer();
        int off = message.subjectOffset();
        int len = message.subjectLength();
        CapturedSubjects captured = rules.account().captured();
        return ServerSubjects.isApi(b, off, len)
                || (captured.isStored(b, off, len)
                        && captured.isStored(message.shownBuffer(), message.shownOffset(), message.shownLength())
                        && !rules.permits(message.shownBuffer(), message.shownOffset(), message.shownLength()));
    }

    static String violationBy(Message message) {
        boolean isToApi =
                ServerSubjects.isApi(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        return "Publish Violation - a delivery to " + Subjects.quote(message.subjectText()) + " has the subject "
                + Subjects.quote(message.shownBuffer(), message.shownOffset(), message.shownLength())
                + (isToApi
                        ? ": no consumer may deliver to an API, so change its deliver subject"
                        : ": a stream would store it under that subject, which needs the permission to publish there");
    }
}
