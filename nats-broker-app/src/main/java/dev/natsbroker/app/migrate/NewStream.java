package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import io.nats.client.impl.Headers;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A stream in the new system, with its state as of the last response. Not thread-safe. */
final class NewStream {

    /** Room for the headers of the request, and those that an import adds. */
    private static final int HEADER_BYTES = 512;

    private final ApiClient api;
    private final String name;
    private final int replicas;
    private JsonNode state = ApiClient.object();
    private @Nullable StreamSettings prepared;

    NewStream(ApiClient api, String name, int replicas) {
        this.api = api;
        this.name = name;
        this.replicas = replicas;
    }

    /** Its info, or null if it does not exist. Fails if the system cannot take a migration. */
    @Nullable
    StreamDetails find() {
        try {
            refresh();
            return api.info(name, false);
        } catch (MigrationException e) {
            if (e.is(JetStreamError.STREAM_NOT_FOUND)) {
                return null;
            }
            throw e.is(JetStreamError.BAD_REQUEST)
                    ? e.and("--to must name servers that have the command `migrate`")
                    : e;
        }
    }

    void refresh() {
        state = ApiClient.retrying(() -> send(new byte[0]));
    }

    long messages() {
        return state.path("messages").asLong(0);
    }

    long first() {
        return state.path("first_seq").asLong(0);
    }

    long last() {
        return state.path("last_seq").asLong(0);
    }

    /** When the stream that it is a copy of was created; empty if there is none. */
    String original() {
        return state.path("original").asString("");
    }

    /** Creates the copy, or adapts it to changed settings. Fails if the stream is in service. */
    void prepare(StreamSettings settings, String created) {
        if (!settings.equals(prepared)) {
            api.call((find() == null ? "STREAM.CREATE." : "STREAM.UPDATE.") + name, settings.forCopy(replicas));
            prepared = settings;
        }
        if (original().isEmpty()) {
            apply(new MigrationStep.Begin(created));
        }
    }

    /** Returns when the step is durable. */
    void apply(MigrationStep step) {
        byte[] json = ApiClient.JSON.writeValueAsBytes(step);
        do {
            state = ApiClient.retrying(() -> send(json));
        } while (!state.path("done").asBoolean());
    }

    private JsonNode send(byte[] step) {
        long partBytes = Math.max(1, api.connection().getMaxPayload() - HEADER_BYTES);
        int offset = 0;
        while (true) {
            int end = (int) Math.min(step.length, offset + partBytes);
            Headers headers = new Headers().put(MigrationStep.HEADER, offset + "/" + step.length);
            JsonNode response = api.send("STREAM.RESTORE." + name, headers, Arrays.copyOfRange(step, offset, end))
                    .get();
            if (end == step.length) {
                return response;
            }
            offset = end;
        }
    }

    /** Puts the copy into service. */
    void complete(StreamSettings settings) {
        api.call("STREAM.UPDATE." + name, settings.forCompletion(replicas));
    }

    /** Whether it is certainly still a copy. An update tells, because it is ordered after an earlier completion, and then rejected. */
    boolean isStillCopy(StreamSettings settings) {
        try {
            api.call("STREAM.UPDATE." + name, settings.forCopy(replicas));
            return true;
        } catch (MigrationException e) {
            return false;
        }
    }
}
