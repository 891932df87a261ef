package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.subject.Subjects;

/** Selects the dead letters of a redrive. Filled by the parser; 0 or empty means no restriction. */
final class RedriveRequest {
    private static final JsonFields<RedriveRequest, RedriveRequest> FIELDS =
            JsonFields.<RedriveRequest, RedriveRequest>of("RedriveRequest")
                    .optional(
                            "filter",
                            JsonType.TEXT,
                            request -> request.filter,
                            (request, value) -> request.filter = value)
                    .optional("from", JsonType.INT64, request -> request.from, (request, value) -> request.from = value)
                    .optional("to", JsonType.INT64, request -> request.to, (request, value) -> request.to = value)
                    .optional("rate", JsonType.INT64, request -> request.rate, (request, value) -> request.rate = value)
                    .build();

    String filter = "";
    long from;
    long to;

    /** Messages per second. */
    long rate;

    /** Rejects unknown fields, since a misspelled filter would select everything. */
    static RedriveRequest of(ApiRequest request) {
        RedriveRequest read = request.isEmpty()
                ? new RedriveRequest()
                : GoJsonReader.read(request.body(), GoJsonReader.Unknown.REJECT, FIELDS, new RedriveRequest());
        if (!read.filter.isEmpty() && !Subjects.isValid(read.filter)) {
            throw rejection(400, "filter " + Subjects.quote(read.filter) + " is not a valid subject");
        }
        if (read.from < 0 || read.rate < 0 || read.to != 0 && read.to < read.from) {
            throw rejection(400, "from, to and rate must not be negative, and to must not be below from");
        }
        return read;
    }

    static JetStreamException rejection(int status, String reason) {
        return new ApiError(status, JetStreamError.BAD_REQUEST.errCode(), "redrive: " + reason).toException();
    }
}
