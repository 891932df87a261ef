package dev.natsbroker.spring.support;

import java.util.List;
import org.apiguardian.api.API;

/**
 * Matches subjects against filters with the wildcards {@code *} and {@code >}. Allocates nothing.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SubjectMatcher {
    private SubjectMatcher() {}

    /** Whether the filter matches a subject, in which a wildcard is a token like any other. */
    public static boolean matches(String filter, String subject) {
        return matchesFrom(0, filter, subject);
    }

    /** The same for two that are known to be equal before the token at {@code start}. */
    public static boolean matchesFrom(int start, String filter, String subject) {
        int inFilter = start;
        int inSubject = start;
        while (inFilter < filter.length() && inSubject <= subject.length()) {
            int wanted = tokenLength(filter, inFilter);
            if (wanted == 1 && filter.charAt(inFilter) == '>') {
                return true;
            }
            int actual = tokenLength(subject, inSubject);
            boolean isAny = wanted == 1 && filter.charAt(inFilter) == '*';
            if (!isAny && !(wanted == actual && filter.regionMatches(inFilter, subject, inSubject, wanted))) {
                return false;
            }
            inFilter += wanted + 1;
            inSubject += actual + 1;
        }
        return inFilter >= filter.length() && inSubject > subject.length();
    }

    public static boolean anyMatches(List<String> filters, String subject) {
        for (int i = 0; i < filters.size(); i++) {
            if (matches(filters.get(i), subject)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the filter matches every subject that {@code other} matches. */
    public static boolean covers(String filter, String other) {
        return matches(filter, other) && (isOpenEnded(filter) || !isOpenEnded(other));
    }

    private static boolean isOpenEnded(String filter) {
        return filter.equals(">") || filter.endsWith(".>");
    }

    private static int tokenLength(String subject, int start) {
        int dot = subject.indexOf('.', start);
        return (dot < 0 ? subject.length() : dot) - start;
    }
}
