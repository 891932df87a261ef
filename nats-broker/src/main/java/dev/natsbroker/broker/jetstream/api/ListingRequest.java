package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.json.JsonStruct;
import dev.natsbroker.broker.subject.Subjects;

/** Selects a page of {@link ListingApi}. */
final class ListingRequest {

    private static final int LIMIT_MAX = 256;

    @JsonStruct
    static final class OfPending {
        long from;
        boolean redelivered;
        long limit = LIMIT_MAX;
    }

    @JsonStruct
    static final class OfSubjects {
        String prefix = "";
        String from = "";
        long limit = LIMIT_MAX;
    }

    private ListingRequest() {}

    static OfPending ofPending(ApiRequest request) {
        OfPending read = request.readStrictly(OfPending.class);
        requireLimit(read.limit);
        require(read.from >= 0, "from " + read.from + " must not be negative");
        return read;
    }

    static OfSubjects ofSubjects(ApiRequest request) {
        OfSubjects read = request.readStrictly(OfSubjects.class);
        requireLimit(read.limit);
        require(
                read.prefix.isEmpty() || Subjects.isValid(read.prefix) && Subjects.isLiteral(read.prefix),
                "prefix " + Subjects.quote(read.prefix) + " must be a subject without wildcards");
        return read;
    }

    private static void requireLimit(long limit) {
        require(limit >= 1 && limit <= LIMIT_MAX, "limit " + limit + " must be from 1 to " + LIMIT_MAX);
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ApiError(400, JetStreamError.BAD_REQUEST.errCode(), otherwise).toException();
        }
    }
}
