package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.SubjectLimit;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads and validates {@code max_ack_pending_per_subject}, given as the field or as metadata. */
public final class SubjectLimitRules {
    // The codes of nats-server's draft, which its released catalog of errors does not have.
    private static final int REQUIRES_EXPLICIT_ACK = 10229;
    private static final int INVALID = 10230;

    /** Each delivery searches the entries one by one. */
    private static final int ENTRIES_MAX = 256;

    private SubjectLimitRules() {}

    /** The limits of a stored configuration; none if they are invalid, which an earlier release has allowed. */
    public static List<SubjectLimit> inForce(ConsumerConfig config) {
        try {
            return checked(config);
        } catch (JetStreamException e) {
            return List.of();
        }
    }

    static List<SubjectLimit> checked(ConsumerConfig config) {
        String json = config.metadata().get(Extensions.MAX_ACK_PENDING_PER_SUBJECT);
        List<SubjectLimit> field = config.maxAckPendingPerSubject();
        List<SubjectLimit> limits = json == null ? field : parse(json);
        require(field.isEmpty() || field.equals(limits), "the field and the metadata differ; set one of them");
        if (limits.isEmpty()) {
            return limits;
        }
        if (config.ackPolicy() != AckPolicy.EXPLICIT) {
            throw rejection(REQUIRES_EXPLICIT_ACK, "the ack policy must be explicit");
        }
        require(config.maxAckPending() > 0, "the consumer's max_ack_pending must be positive");
        require(limits.size() <= ENTRIES_MAX, limits.size() + " entries; at most " + ENTRIES_MAX + " are allowed");
        for (int i = 0; i < limits.size(); i++) {
            check(limits.get(i), limits.subList(0, i));
        }
        return limits;
    }

    private static List<SubjectLimit> parse(String json) {
        try {
            JsonNode list = GoJson.tree(json.getBytes(StandardCharsets.UTF_8));
            require(list.isArray(), Subjects.quote(json) + " is not a list such as [{\"max_ack_pending\":1}]");
            return list.valueStream()
                    .map(entry -> SubjectLimit.fromJson(GoJson.compact(entry)))
                    .toList();
        } catch (JacksonException | GoJsonException e) {
            throw rejection(INVALID, "invalid JSON: " + e.getMessage());
        }
    }

    private static void check(SubjectLimit limit, List<SubjectLimit> others) {
        String filter = Subjects.quote(limit.filter());
        require(Subjects.isValid(limit.filter()), filter + " is not a valid filter");
        require(limit.maxAckPending() > 0, "max_ack_pending of " + filter + " must be positive");
        long stars =
                Arrays.stream(limit.filter().split("\\.")).filter("*"::equals).count();
        long valid = limit.wildcards().stream()
                .filter(n -> n >= 1 && n <= stars)
                .distinct()
                .count();
        require(
                valid == limit.wildcards().size(),
                "wildcards " + limit.wildcards() + " must name different * tokens of " + filter + ", counted from 1");
        require(
                others.stream().noneMatch(other -> Subjects.collides(other.filter(), limit.filter())),
                filter + " overlaps another filter");
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw rejection(INVALID, otherwise);
        }
    }

    private static JetStreamException rejection(int code, String reason) {
        return new ApiError(400, code, Extensions.MAX_ACK_PENDING_PER_SUBJECT + ": " + reason).toException();
    }
}
