package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.SubjectPairing;

/**
 * A stream imported from another account.
 *
 * @param exporter the account that its messages are published in
 * @param subjects pairs the subjects of the exporting and the importing account
 * @param importer the account that receives them
 * @param allowsTrace whether traces show the receivers in the importing account
 */
public record StreamImport(Account exporter, SubjectPairing subjects, Account importer, boolean allowsTrace) {
    /** The message as the importer gets it: only an exporter that verifies senders keeps its clients from naming one. */
    public Message admit(Message message) {
        return exporter.verifiesSenders() ? message : importer.withoutClaimedSender(message);
    }
}
