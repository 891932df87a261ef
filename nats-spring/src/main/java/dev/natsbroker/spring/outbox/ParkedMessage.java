package dev.natsbroker.spring.outbox;

/**
 * A row of the outbox that a server has rejected, and that holds up its key.
 *
 * @param id the row's id
 * @param key the first 255 characters of its ordering key
 * @param subject its subject
 * @param reason why it was rejected
 * @since 0.4.0
 */
public record ParkedMessage(long id, String key, String subject, String reason) {}
