package dev.natsbroker.broker.jetstream.store;

import java.util.List;

/**
 * The data that a store could not read, shown as {@code lost} in the stream's state.
 *
 * @param sequences the sequences known to be lost, ascending; truncated if there are very many
 * @param messages the number of lost messages
 * @param bytes the number of damaged bytes in files
 * @param reports one log line for each damaged location found since the server started
 */
public record StoreDamage(List<Long> sequences, long messages, long bytes, List<String> reports) {}
