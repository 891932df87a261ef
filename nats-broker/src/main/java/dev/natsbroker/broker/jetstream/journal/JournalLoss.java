package dev.natsbroker.broker.jetstream.journal;

/**
 * What a journal may have lost of any stream.
 *
 * @param isDamaged whether any entry is missing
 * @param lacksItsEnd see {@link LogRecovery#lacksItsEnd}
 * @param unknownBytes see {@link LogRecovery#unknownBytes}
 */
public record JournalLoss(boolean isDamaged, boolean lacksItsEnd, long unknownBytes) {}
