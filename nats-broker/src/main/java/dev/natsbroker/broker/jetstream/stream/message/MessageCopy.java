package dev.natsbroker.broker.jetstream.stream.message;

/**
 * A copy of a stored message, as {@code STREAM.MSG.GET} returns it.
 *
 * @param subject its subject
 * @param sequence its sequence
 * @param headers the whole header block, empty for none or if not wanted
 * @param payload its payload
 * @param timeNanos when it was stored, in nanoseconds since the epoch
 */
public record MessageCopy(String subject, long sequence, byte[] headers, byte[] payload, long timeNanos) {}
