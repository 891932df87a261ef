package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.OmitEmpty;

/**
 * Where the mirror or the sources of an archived stream go on. They stand in its state, because nats-server ignores an unknown member there, and
 * rejects an unknown file.
 *
 * @param originPositions empty in the archives of nats-server, and of releases up to 0.6.0
 */
record ArchivedPositions(@OmitEmpty String originPositions) {
    static ArchivedPositions in(byte[] state) {
        return GoJson.read(state, ArchivedPositions.class);
    }

    /** The content of the archive's state file. */
    byte[] beside(StreamState state) {
        return GoJson.compact(new JsonObject().inline(state).inline(this));
    }
}
