package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** This server's replica of a stream, with the consumers that {@code /jsz} was asked for. */
record LocalReplica(StreamInfo info, List<ConsumerInfo> consumers, boolean isLeader) {
    String name() {
        return info.config().name();
    }

    /** Filters for the subjects to which its consumers send dead letters. */
    List<String> deadLetterSubjects() {
        List<String> filters = new ArrayList<>();
        addFilter(info.config().metadata(), "", filters);
        consumers.forEach(
                each -> addFilter(Objects.requireNonNull(each.config()).metadata(), each.name(), filters));
        return filters;
    }

    private void addFilter(Map<String, String> metadata, String consumer, List<String> filters) {
        String filter = DeadLetterRules.filterOf(metadata, name(), consumer);
        if (filter != null) {
            filters.add(filter);
        }
    }
}
