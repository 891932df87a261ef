package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.UnknownFields;

/**
 * The body of a request to create or update a consumer. Immutable.
 *
 * @param stream name of the stream
 * @param config the requested configuration, as received
 * @param action whether to create, update, or either
 * @param pedantic whether to reject values that would otherwise be corrected
 */
public record CreateConsumerRequest(
        @JsonName("stream_name") String stream,
        ConsumerConfig config,
        ConsumerAction action,
        @OmitEmpty boolean pedantic) {

    /**
     * Reads the body of a request.
     *
     * @throws JetStreamException with error 10025 when it cannot be read
     */
    public static CreateConsumerRequest read(byte[] json, UnknownFields unknown) {
        try {
            return GoJson.read(json, CreateConsumerRequest.class, unknown);
        } catch (GoJsonException e) {
            throw JetStreamError.INVALID_JSON.toException(String.valueOf(e.getMessage()));
        }
    }
}
