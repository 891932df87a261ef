package dev.natsbroker.broker.jetstream.journal;

import java.util.function.LongSupplier;

/**
 * The settings and collaborators of a journal.
 *
 * @param options its sizes and sync policy
 * @param lane the thread that owns it
 * @param sync runs blocking disk I/O
 * @param listener is notified on the lane
 * @param reserve deleted when the disk is full
 * @param salts a random number for each use of a file
 * @param share its part of the space and memory that the journals of the store have together
 */
record JournalSetup(
        JournalOptions options,
        JournalExecutor lane,
        SyncExecutor sync,
        LogListener listener,
        SpaceReserve reserve,
        LongSupplier salts,
        JournalBudget.Share share) {}
