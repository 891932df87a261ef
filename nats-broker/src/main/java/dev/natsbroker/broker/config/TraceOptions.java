package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.subject.Subjects;
import org.apiguardian.api.API;

/**
 * Traces the messages of an account whose {@code traceparent} header says that they are sampled.
 *
 * @param destination the subject in the account on which trace events are published
 * @param samplingPercent the percentage of these messages that is traced
 */
public record TraceOptions(String destination, int samplingPercent) {
    /** The percentage that traces all messages. */
    public static final int ALL = 100;

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if the subject has wildcards, or the percentage is not between 1 and 100
     */
    public TraceOptions {
        if (!isDestination(destination)) {
            throw new IllegalArgumentException("trace destination " + GoFormat.quote(destination)
                    + " is not valid; give a subject without wildcards");
        }
        if (samplingPercent < 1 || samplingPercent > ALL) {
            throw new IllegalArgumentException(
                    "trace sampling is " + samplingPercent + "; give a percentage from 1 to 100");
        }
    }

    /**
     * Whether traces can be published to a subject.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static boolean isDestination(String subject) {
        return Subjects.isValid(subject) && Subjects.isLiteral(subject);
    }
}
