package dev.natsbroker.spring.outbox.table;

/** A message as it was read from the outbox; {@code attempts} counts its failures. */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record OutboxRow(long id, long keyHash, String subject, String headers, byte[] payload, int attempts) {}
