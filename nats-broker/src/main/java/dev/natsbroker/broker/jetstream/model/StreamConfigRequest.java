package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.Inline;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.UnknownFields;

/**
 * The body of a request to create or update a stream. Immutable.
 *
 * @param config the requested configuration, as received
 * @param pedantic whether to reject values that would otherwise be corrected
 */
public record StreamConfigRequest(
        @Inline StreamConfig config, @OmitEmpty boolean pedantic) {

    /**
     * Reads the body of a request.
     *
     * @throws JetStreamException with error 10025 when it cannot be read
     */
    public static StreamConfigRequest read(byte[] json, UnknownFields unknown) {
        try {
            return GoJson.read(json, StreamConfigRequest.class, unknown);
        } catch (GoJsonException e) {
            throw JetStreamError.INVALID_JSON.toException(String.valueOf(e.getMessage()));
        }
    }
}
