package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.subject.Subjects;

/** Selects a page of {@link ListingApi}. Filled by the parser. */
final class ListingRequest {
    static final JsonFields<ListingRequest, ListingRequest> OF_PENDING = JsonFields.<ListingRequest, ListingRequest>of()
            .optional("from", JsonType.INT64, r -> r.fromSequence, (r, value) -> r.fromSequence = value)
            .optional("redelivered", JsonType.BOOL, r -> r.onlyRedelivered, (r, value) -> r.onlyRedelivered = value)
            .optional("limit", JsonType.INT64, r -> r.limit, (r, value) -> r.limit = value)
            .build();
    static final JsonFields<ListingRequest, ListingRequest> OF_SUBJECTS =
            JsonFields.<ListingRequest, ListingRequest>of()
                    .optional("prefix", JsonType.TEXT, r -> r.prefix, (r, value) -> r.prefix = value)
                    .optional("from", JsonType.TEXT, r -> r.fromToken, (r, value) -> r.fromToken = value)
                    .optional("limit", JsonType.INT64, r -> r.limit, (r, value) -> r.limit = value)
                    .build();

    private static final int LIMIT_MAX = 256;

    long limit = LIMIT_MAX;
    long fromSequence;
    boolean onlyRedelivered;
    String prefix = "";
    String fromToken = "";

    static ListingRequest read(ApiRequest request, JsonFields<ListingRequest, ListingRequest> fields) {
        ListingRequest read = request.isEmpty()
                ? new ListingRequest()
                : GoJsonReader.read(request.body(), GoJsonReader.Unknown.REJECT, fields, new ListingRequest());
        require(read.limit >= 1 && read.limit <= LIMIT_MAX, "limit " + read.limit + " must be from 1 to " + LIMIT_MAX);
        require(read.fromSequence >= 0, "from " + read.fromSequence + " must not be negative");
        require(
                read.prefix.isEmpty() || Subjects.isValid(read.prefix) && Subjects.isLiteral(read.prefix),
                "prefix " + Subjects.quote(read.prefix) + " must be a subject without wildcards");
        return read;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ApiError(400, JetStreamError.BAD_REQUEST.errCode(), otherwise).toException();
        }
    }
}
