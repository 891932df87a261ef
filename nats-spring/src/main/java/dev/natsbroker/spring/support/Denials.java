package dev.natsbroker.spring.support;

import io.nats.client.Connection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Reads the errors with which a server denies a subject. It tells only the connection, and not the call that has caused them.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Denials {
    private static final Pattern PUBLISH =
            Pattern.compile("Permissions Violation for Publish to \"(.+?)\"", Pattern.CASE_INSENSITIVE);

    private static final Pattern SUBSCRIPTION =
            Pattern.compile("Permissions Violation for Subscription to \"(.+?)\"", Pattern.CASE_INSENSITIVE);

    private Denials() {}

    /** The subject to which an error denies a publish; null for any other error, or none. */
    public static @Nullable String publishSubjectIn(@Nullable String error) {
        Matcher denial = PUBLISH.matcher(error == null ? "" : error);
        return denial.find() ? denial.group(1) : null;
    }

    /** The same for a subscription. */
    public static @Nullable String subscriptionSubjectIn(String error) {
        Matcher denial = SUBSCRIPTION.matcher(error);
        return denial.find() ? denial.group(1) : null;
    }

    /** Whether the latest error of a connection denies a request such as {@code STREAM.NAMES}. A server may have rewritten its prefix. */
    public static boolean wasRequestDenied(Connection connection, String request) {
        String subject = publishSubjectIn(connection.getLastError());
        return subject != null && subject.endsWith("." + request);
    }
}
