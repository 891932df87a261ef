package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.GoJson;
import org.jspecify.annotations.Nullable;

/**
 * Names one state of a configuration, so that an update can be refused if its sender has not seen the present one. It is a digest: nothing is stored
 * for it, and each replica computes the same.
 */
public record Revision(String digest) {
    /** On a request for an info, with any value: adds the member {@code revision} to the response. */
    public static final String SHOW_HEADER = "Broker-Show-Revision";

    /** On an update: the revision that it is based on. */
    public static final String EXPECTED_HEADER = "Broker-Expected-Revision";

    /** That of a stream or consumer that does not exist. */
    private static final Revision NONE = new Revision("none");

    public static Revision of(@Nullable StreamConfig config) {
        return config == null ? NONE : new Revision(ShortHash.of(GoJson.compactText(config.inForce())));
    }

    public static Revision of(@Nullable ConsumerConfig config) {
        return config == null ? NONE : new Revision(ShortHash.of(GoJson.compactText(config)));
    }

    /** Fails unless this is the revision that an update expects. */
    public void require(String expected) {
        if (!digest.equals(expected)) {
            throw new ApiError(
                            409,
                            11004,
                            "the configuration has the revision " + digest + ", not the expected one: read it again")
                    .toException();
        }
    }
}
