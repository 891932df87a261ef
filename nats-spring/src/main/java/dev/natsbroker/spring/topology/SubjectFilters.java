package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.support.SubjectMatcher;
import dev.natsbroker.spring.support.SubjectOverlap;
import io.nats.client.api.ConsumerConfiguration;
import java.util.List;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A set of subjects, such as those of a consumer.
 *
 * @param subjects may have wildcards
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record SubjectFilters(List<String> subjects) {
    private static final List<String> ALL = List.of(">");

    /** No filter stands for all subjects, as in a consumer. */
    public static SubjectFilters of(@Nullable List<String> filters) {
        return new SubjectFilters(filters == null || filters.isEmpty() ? ALL : List.copyOf(filters));
    }

    public static SubjectFilters of(ConsumerConfiguration consumer) {
        return of(consumer.getFilterSubjects());
    }

    /** The subjects as a consumer has them. */
    List<String> asFilters() {
        return subjects.equals(ALL) ? List.of() : subjects;
    }

    public boolean covers(SubjectFilters other) {
        return other.subjects.stream().allMatch(this::covers);
    }

    /** Whether one of these matches all that {@code subject} matches. */
    public boolean covers(String subject) {
        return subjects.stream().anyMatch(each -> SubjectMatcher.covers(each, subject));
    }

    /** Those of these subjects that {@code other} does not cover. */
    public List<String> outside(SubjectFilters other) {
        return subjects.stream().filter(subject -> !other.covers(subject)).toList();
    }

    /** Those of these subjects that have nothing in common with any of {@code others}. */
    public SubjectFilters without(List<String> others) {
        return new SubjectFilters(subjects.stream()
                .filter(each -> !SubjectOverlap.any(each, others))
                .toList());
    }

    public boolean isSameAs(SubjectFilters other) {
        return covers(other) && other.covers(this);
    }

    /** The union, without a subject that another one covers, which a server would refuse. */
    public SubjectFilters and(SubjectFilters other) {
        SubjectFilters added = new SubjectFilters(other.outside(this));
        return new SubjectFilters(
                Stream.concat(outside(added).stream(), added.subjects.stream()).toList());
    }

    @Override
    public String toString() {
        return subjects.toString();
    }
}
