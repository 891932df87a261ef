package dev.natsbroker.spring.permission;

import dev.natsbroker.spring.core.connection.DeniedSubjects;
import dev.natsbroker.spring.topology.SubjectFilters;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One line of a user's permissions.
 *
 * @param subjects several if servers or settings differ in which one they use
 * @param purpose completes "to …"
 * @param interval how long it can take until a denied publish is tried again
 */
record Permission(boolean isSubscription, List<String> subjects, String purpose, Need need, Duration interval) {
    static final Duration USUAL_INTERVAL = Duration.ofMinutes(1);

    /** The strongest comes first. */
    enum Need {
        /** A denial shows that the application does not work. */
        ESSENTIAL,

        /** The starter also tries it where it can do without. Where it cannot, the listener or the caller fails. */
        NEEDED,

        /** For something that an application works without. */
        OPTIONAL
    }

    boolean covers(Permission other) {
        return isSubscription == other.isSubscription
                && SubjectFilters.of(subjects).covers(SubjectFilters.of(other.subjects));
    }

    boolean covers(DeniedSubjects.Denial denial) {
        return isSubscription == denial.isSubscription()
                && SubjectFilters.of(subjects).covers(denial.subject());
    }

    String toConfiguration() {
        return subjects.stream()
                .map(subject -> '"' + subject.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(", ", need == Need.OPTIONAL ? "# " : "", "  # to " + purpose));
    }
}
