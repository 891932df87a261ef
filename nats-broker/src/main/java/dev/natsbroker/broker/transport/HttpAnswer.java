package dev.natsbroker.broker.transport;

import org.jspecify.annotations.Nullable;

/**
 * The response to a request of {@link HttpFetcher}.
 *
 * @param location the header of a redirect; null if there is none
 */
@SuppressWarnings("ArrayRecordComponent") // it is read once, and never compared
public record HttpAnswer(int status, @Nullable String location, byte[] body) {}
