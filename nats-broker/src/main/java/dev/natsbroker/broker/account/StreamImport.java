package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;

/**
 * A stream imported from another account.
 *
 * @param exporter the account that its messages are published in
 * @param subjects pairs the subjects of the exporting and the importing account
 * @param importer the account that receives them
 * @param allowsTrace whether traces show the receivers in the importing account
 * @param log counts the acknowledgements that are withheld
 */
public record StreamImport(
        Account exporter, SubjectPairing subjects, Account importer, boolean allowsTrace, ServerLog log) {
    /**
     * The message as a receiver of the importer gets it. Only an exporter that verifies senders keeps its clients from naming one. And a stream
     * would acknowledge in the importing account, where the publisher may not write to streams.
     */
    public Message admit(Message exported, MessageSink receiver) {
        Message message = exporter.verifiesSenders() ? exported : importer.withoutClaimedSender(exported);
        boolean aimsAtStream = message.hasReply()
                && receiver.isInternal()
                && !message.awaitsAck()
                && importer.captured().isStored(message.buffer(), message.replyOffset(), message.replyLength());
        if (!aimsAtStream) {
            return message;
        }
        String text = "JetStream: a message that account '" + importer.name() + "' imports on "
                + Subjects.quote(subjects.toPattern())
                + " is not acknowledged, because a stream would store the acknowledgement";
        log.refused(Level.WARN, RefusalCause.INDIRECT_PUBLISH_DENIED.of(text).in(importer.name()));
        return withoutReply(message);
    }

    private static Message withoutReply(Message message) {
        int body = message.bodyOffset();
        OutboundMessage copy = new OutboundMessage()
                .addressedLike(message)
                .reply(message.buffer(), 0, 0)
                .body(
                        Arrays.copyOfRange(message.buffer(), body, body + message.headersLength()),
                        message.copyPayload());
        copy.view().origin(message.origin());
        copy.view().indirect(message.isIndirect());
        return copy.view();
    }
}
