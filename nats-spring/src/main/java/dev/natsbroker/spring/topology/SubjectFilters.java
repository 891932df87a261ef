package dev.natsbroker.spring.topology;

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

    /** Whether one of these matches all that {@code subject} matches. Allocates nothing. */
    public boolean covers(String subject) {
        for (int i = 0; i < subjects.size(); i++) {
            if (covers(subjects.get(i), subject)) {
                return true;
            }
        }
        return false;
    }

    public static boolean covers(String filter, String subject) {
        int inFilter = 0;
        int inSubject = 0;
        while (inFilter < filter.length() && inSubject < subject.length()) {
            int wanted = tokenLength(filter, inFilter);
            int actual = tokenLength(subject, inSubject);
            if (wanted == 1 && filter.charAt(inFilter) == '>') {
                return true;
            }
            boolean matches = wanted == 1 && filter.charAt(inFilter) == '*'
                    ? actual > 1 || subject.charAt(inSubject) != '>'
                    : wanted == actual && filter.regionMatches(inFilter, subject, inSubject, wanted);
            if (!matches) {
                return false;
            }
            inFilter += wanted + 1;
            inSubject += actual + 1;
        }
        return inFilter >= filter.length() && inSubject >= subject.length();
    }

    private static int tokenLength(String subject, int start) {
        int dot = subject.indexOf('.', start);
        return (dot < 0 ? subject.length() : dot) - start;
    }

    /** Those of these subjects that {@code other} does not cover. */
    public List<String> outside(SubjectFilters other) {
        return subjects.stream().filter(subject -> !other.covers(subject)).toList();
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
