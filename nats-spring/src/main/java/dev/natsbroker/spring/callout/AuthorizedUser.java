package dev.natsbroker.spring.callout;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/**
 * An authorized user and its permissions. Start with {@link #in}; each method returns a modified copy.
 *
 * @param account name of the user's account
 * @param name the user's name in monitoring and logs; null for the key that the server generated
 * @param publish the publish permissions
 * @param subscribe the subscribe permissions; a subject may be followed by a space and a queue group
 * @param responses the permission to reply to requests on subjects that the user cannot otherwise publish to; null for none
 * @param limits the connection limits
 * @param expires when the server closes the connection; null for never
 * @since 0.2.0
 */
public record AuthorizedUser(
        String account,
        @Nullable String name,
        SubjectRules publish,
        SubjectRules subscribe,
        @Nullable Responses responses,
        Limits limits,
        @Nullable Instant expires)
        implements AuthDecision {
    private static final Pattern SUBJECT = Pattern.compile("[^\\s.]+(\\.[^\\s.]+)*");
    private static final Pattern SUBJECT_WITH_QUEUE = Pattern.compile(SUBJECT + "( " + SUBJECT + ")?");

    /** Validates names and subjects: the server would reject an invalid response and report that only in its own log. */
    public AuthorizedUser {
        Assert.isTrue(!account.isBlank(), "An authorized user needs an account; the default account is $G");
        publish.requireMatch(SUBJECT, "publish to");
        subscribe.requireMatch(SUBJECT_WITH_QUEUE, "subscribe to");
    }

    /** Creates a user with full permissions in the given account. */
    public static AuthorizedUser in(String account) {
        return new AuthorizedUser(account, null, SubjectRules.ALL, SubjectRules.ALL, null, Limits.NONE, null);
    }

    /** Returns a copy with the given name for monitoring and logs. */
    public AuthorizedUser named(@Nullable String newName) {
        return new AuthorizedUser(account, newName, publish, subscribe, responses, limits, expires);
    }

    /** Adds subjects to the publish allow list; once it has entries, all other subjects are denied. */
    public AuthorizedUser allowPublish(String... subjects) {
        return withPublish(publish.allowing(List.of(subjects)));
    }

    /** Adds subjects to the publish deny list, which takes precedence over the allow list. */
    public AuthorizedUser denyPublish(String... subjects) {
        return withPublish(publish.denying(List.of(subjects)));
    }

    /** Adds subjects to the subscribe allow list; once it has entries, all other subjects are denied. Requests need {@code _INBOX.>}. */
    public AuthorizedUser allowSubscribe(String... subjects) {
        return withSubscribe(subscribe.allowing(List.of(subjects)));
    }

    /** Adds subjects to the subscribe deny list, which takes precedence over the allow list. */
    public AuthorizedUser denySubscribe(String... subjects) {
        return withSubscribe(subscribe.denying(List.of(subjects)));
    }

    /** Returns a copy with the given publish permissions. */
    public AuthorizedUser withPublish(SubjectRules rules) {
        return new AuthorizedUser(account, name, rules, subscribe, responses, limits, expires);
    }

    /** Returns a copy with the given subscribe permissions. */
    public AuthorizedUser withSubscribe(SubjectRules rules) {
        return new AuthorizedUser(account, name, publish, rules, responses, limits, expires);
    }

    /** Allows up to {@code max} replies to each received request, within the given time. */
    public AuthorizedUser allowResponses(int max, Duration within) {
        return new AuthorizedUser(account, name, publish, subscribe, new Responses(max, within), limits, expires);
    }

    /** Returns a copy with the given limits. */
    public AuthorizedUser withLimits(Limits newLimits) {
        return new AuthorizedUser(account, name, publish, subscribe, responses, newLimits, expires);
    }

    /** Returns a copy that expires at the given time, when the server closes the connection and the client must reauthenticate; null for never. */
    public AuthorizedUser until(@Nullable Instant newExpires) {
        return new AuthorizedUser(account, name, publish, subscribe, responses, limits, newExpires);
    }

    /**
     * Allowed and denied subjects.
     *
     * @param allow the allow list, which may contain wildcards; empty to allow all
     * @param deny the deny list, which takes precedence
     */
    public record SubjectRules(List<String> allow, List<String> deny) {
        /** Everything is allowed. */
        public static final SubjectRules ALL = new SubjectRules(List.of(), List.of());

        /** Nothing is allowed. */
        public static final SubjectRules NOTHING = new SubjectRules(List.of(), List.of(">"));

        /** Copies the lists. */
        public SubjectRules {
            allow = List.copyOf(allow);
            deny = List.copyOf(deny);
        }

        SubjectRules allowing(List<String> more) {
            return new SubjectRules(joined(allow, more), deny);
        }

        SubjectRules denying(List<String> more) {
            return new SubjectRules(allow, joined(deny, more));
        }

        private static List<String> joined(List<String> before, List<String> more) {
            List<String> all = new ArrayList<>(before);
            all.addAll(more);
            return all;
        }

        private void requireMatch(Pattern pattern, String what) {
            for (String subject : joined(allow, deny)) {
                Assert.isTrue(
                        pattern.matcher(subject).matches(),
                        () -> "'" + subject + "' is not a subject that a user may " + what
                                + "; use dot-separated tokens without spaces");
            }
        }
    }

    /**
     * Permission to reply to requests.
     *
     * @param max maximum number of replies per request
     * @param within how long after the request replies are allowed
     */
    public record Responses(int max, Duration within) {}

    /**
     * Connection limits; -1 for no limit.
     *
     * @param subscriptions maximum number of subscriptions
     * @param payload maximum message size in bytes
     */
    public record Limits(long subscriptions, long payload) {
        /** No limits but those of the account and the server. */
        public static final Limits NONE = new Limits(-1, -1);
    }
}
