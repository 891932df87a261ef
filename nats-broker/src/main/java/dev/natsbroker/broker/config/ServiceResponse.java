package dev.natsbroker.broker.config;

/** The response type of an exported service: how many responses a request gets. */
public enum ServiceResponse {
    /** A single response. */
    SINGLETON,
    /** Any number of responses, terminated by an empty message. */
    STREAM,
    /** One response in several chunks, terminated by an empty message. */
    CHUNKED
}
