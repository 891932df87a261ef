package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;

/** Enforces the first rule of {@link IndirectPublishing}, and counts what is dropped on the way into an account. Thread-safe. */
public final class ApiGuard {
    private final String account;
    private final ServerLog log;

    /** A guard for messages that are published in {@code account}. */
    public ApiGuard(String account, ServerLog log) {
        this.account = account;
        this.log = log;
    }

    /** Whether the server may publish to a subject that a user has named. */
    public boolean admits(byte[] subject, int offset, int length) {
        if (!ServerSubjects.isApi(subject, offset, length)) {
            return true;
        }
        refused(subject, offset, length);
        return false;
    }

    /** Reports a schedule that was dropped, because the account that has sent it does not import a subject that it names. */
    void refusedSchedule(String importer, byte[] subject) {
        String text =
                "JetStream: nothing is published for account '" + account + "': a schedule or rollup from account '"
                        + importer + "' is dropped, because that does not import " + Subjects.quote(subject)
                        + "; export and import it as a service";
        log.refused(Level.WARN, RefusalCause.INDIRECT_PUBLISH_DENIED.of(text).in(importer));
    }

    /** Reports a message that was dropped on its way into the account, because it has crossed too many others. */
    void refusedLoop(Message message) {
        String text = "A message on " + Subjects.quote(message.subjectText()) + " is not imported into account '"
                + account + "', because it has crossed too many accounts";
        log.refused(Level.WARN, RefusalCause.IMPORT_LOOP.of(text));
    }

    /** Reports a request that was dropped, because too many of its sender await a response. */
    void refusedForHeap(String importer, Message request, HeapBudget.Share share) {
        String text = "A request on " + Subjects.quote(request.subjectText()) + " is not passed to its service: "
                + share.shortage("the unanswered requests of its sender");
        String party = request.origin() instanceof HeapBudget.Requester client ? client.party() : "";
        log.refused(Level.WARN, RefusalCause.HEAP_LIMIT.of(text).in(importer).by(party));
    }

    private void refused(byte[] subject, int offset, int length) {
        String text = "JetStream: nothing is published to " + Subjects.quote(subject, offset, length)
                + " for account '" + account + "', because a user's message must not be redirected to the server's API;"
                + " change the republish destination, deliver subject or reply subject that leads there";
        log.refused(Level.WARN, RefusalCause.INDIRECT_PUBLISH_DENIED.of(text).in(account));
    }
}
