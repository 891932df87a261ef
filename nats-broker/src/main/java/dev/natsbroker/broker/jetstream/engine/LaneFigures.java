package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.journal.JournalFigures;

/**
 * The statistics of a lane. Immutable.
 *
 * @param number the lane's number, from 0
 * @param streams the number of its streams
 * @param waitingAnswers acknowledgements and other responses that wait for the disk
 * @param journal its journal
 */
public record LaneFigures(int number, int streams, int waitingAnswers, JournalFigures journal) {}
