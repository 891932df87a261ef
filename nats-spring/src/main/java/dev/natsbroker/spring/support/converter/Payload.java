package dev.natsbroker.spring.support.converter;

import org.jspecify.annotations.Nullable;

/**
 * The serialized form of a value.
 *
 * @param bytes the payload; not copied
 * @param contentType its media type, null for none
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record Payload(byte[] bytes, @Nullable String contentType) {}
