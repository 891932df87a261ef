package dev.natsbroker.spring.listener.jetstream.outbound;

import io.nats.client.impl.Headers;

/**
 * What a method has returned, for one of its {@code @SendTo} subjects.
 *
 * @param target the index of that subject, plus an offset for each message of a collection; part of the message id
 * @param template the subject before its placeholders were filled
 * @param headers not shared with other results
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the payload, never compared
public record Result(int target, String template, String subject, Headers headers, byte[] payload) {}
