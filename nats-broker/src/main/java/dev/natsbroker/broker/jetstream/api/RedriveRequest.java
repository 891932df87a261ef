package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.redrive.RedriveSelection;
import dev.natsbroker.broker.jetstream.redrive.Redrives;
import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.subject.Subjects;

/** Selects the dead letters of a redrive. Filled by the parser; 0 or empty means no restriction. */
final class RedriveRequest {
    static final String UNVERIFIED = "unverified";

    private static final JsonFields<RedriveRequest, RedriveRequest> FIELDS =
            JsonFields.<RedriveRequest, RedriveRequest>of()
                    .optional(
                            "filter",
                            JsonType.TEXT,
                            request -> request.filter,
                            (request, value) -> request.filter = value)
                    .optional("from", JsonType.INT64, request -> request.from, (request, value) -> request.from = value)
                    .optional("to", JsonType.INT64, request -> request.to, (request, value) -> request.to = value)
                    .optional("rate", JsonType.INT64, request -> request.rate, (request, value) -> request.rate = value)
                    .optional(
                            UNVERIFIED,
                            JsonType.TEXT,
                            request -> request.unverified,
                            (request, value) -> request.unverified = value)
                    .build();

    private String filter = "";
    private long from;
    private long to;
    private long rate;
    private String unverified = "";

    /** Rejects unknown fields, since a misspelled filter would select everything. */
    static RedriveSelection read(ApiRequest request) {
        RedriveRequest read = request.isEmpty()
                ? new RedriveRequest()
                : GoJsonReader.read(request.body(), GoJsonReader.Unknown.REJECT, FIELDS, new RedriveRequest());
        requireSubject("filter", read.filter);
        requireSubject(UNVERIFIED, read.unverified);
        if (read.from < 0 || read.rate < 0 || read.to != 0 && read.to < read.from) {
            throw Redrives.rejection(400, "from, to and rate must not be negative, and to must not be below from");
        }
        return new RedriveSelection(
                read.filter.isEmpty() ? ">" : read.filter,
                Math.max(1, read.from),
                read.to == 0 ? Long.MAX_VALUE : read.to,
                read.rate,
                read.unverified);
    }

    private static void requireSubject(String field, String value) {
        if (!value.isEmpty() && !Subjects.isValid(value)) {
            throw Redrives.rejection(400, field + ' ' + Subjects.quote(value) + " is not a valid subject");
        }
    }
}
