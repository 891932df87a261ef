package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.model.SubjectTransformConfig;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.subject.InvalidMappingException;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.SubjectTransform;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The subject transforms of an origin; the first matching rule applies. A few rules are tried one by one; many are put into an index, which is
 * built in steps. Owned by the lane.
 */
final class OriginTransforms implements IncrementalTask {
    private static final int FEW = 8;
    /** The cost of indexing one rule. */
    private static final int COST = 8;

    private static final class Rule {
        private final int place;
        private final String source;
        private final byte[] filter;
        private final String destination;
        private @Nullable SubjectTransform transform;

        Rule(int place, SubjectTransformConfig config) {
            this.place = place;
            this.source = config.source().isEmpty() ? ">" : config.source();
            this.filter = source.getBytes(StandardCharsets.UTF_8);
            this.destination = config.destination();
        }

        boolean matches(NewMessage message) {
            return Subjects.matches(
                    filter, 0, filter.length, message.subject, message.subjectOffset, message.subjectLength);
        }

        SubjectTransform transform() {
            SubjectTransform made = transform;
            if (made == null) {
                try {
                    made = SubjectTransform.parse(source, destination);
                } catch (InvalidMappingException e) {
                    throw new IllegalArgumentException("The configuration was not checked", e);
                }
                transform = made;
            }
            return made;
        }
    }

    private final List<Rule> rules = new ArrayList<>();
    private final SubjectIndex<Rule> index = new SubjectIndex<>();
    private int indexed;

    OriginTransforms(StreamSource source) {
        for (SubjectTransformConfig each : source.subjectTransforms()) {
            if (!each.destination().isEmpty()) {
                rules.add(new Rule(rules.size(), each));
            }
        }
    }

    /** Builds part of the index; {@link #apply} completes the rest. */
    @Override
    public int step(int work) {
        int left = work;
        while (rules.size() > FEW && indexed < rules.size()) {
            if (left <= 0) {
                return 0;
            }
            Rule rule = rules.get(indexed++);
            index.insert(rule.filter, null, rule);
            left -= COST;
        }
        return Math.max(1, left);
    }

    void apply(NewMessage message, RandomGenerator random) {
        Rule rule = rules.size() > FEW ? firstOfMany(message) : firstOfFew(message);
        if (rule != null) {
            byte[] mapped =
                    rule.transform().apply(message.subject, message.subjectOffset, message.subjectLength, random);
            message.subject(mapped, 0, mapped.length);
        }
    }

    private @Nullable Rule firstOfFew(NewMessage message) {
        for (Rule rule : rules) {
            if (rule.matches(message)) {
                return rule;
            }
        }
        return null;
    }

    private @Nullable Rule firstOfMany(NewMessage message) {
        step(Integer.MAX_VALUE);
        Matches<Rule> matches = index.match(message.subject, message.subjectOffset, message.subjectLength);
        Rule first = null;
        for (int i = 0; i < matches.plainCount(); i++) {
            Rule rule = matches.plain(i);
            first = first == null || rule.place < first.place ? rule : first;
        }
        return first;
    }
}
