package dev.natsbroker.broker.account;

import dev.natsbroker.broker.subject.SubjectPairing;

/**
 * A stream of another account.
 *
 * @param exporter the account that its messages are published in
 * @param subjects the subjects there, and those under which they are received here
 * @param importer the name of the account that receives them
 * @param allowsTrace whether traces show who receives them there
 */
public record StreamImport(Account exporter, SubjectPairing subjects, String importer, boolean allowsTrace) {}
