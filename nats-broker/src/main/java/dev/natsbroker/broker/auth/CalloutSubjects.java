package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.stream.Stream;

/**
 * The subjects of an auth callout, and who may use them in its account. A request has a client's password, and the first response counts, so
 * both are only for {@code auth_users}. Not even those may send a request, or the service would sign what the server never asked for.
 */
public final class CalloutSubjects {
    public static final String REQUESTS = "$SYS.REQ.USER.AUTH";

    /** The prefix of the subjects on which the server awaits responses. */
    public static final String INBOXES = "$SYS._INBOX.";

    static final List<String> ALL = List.of(REQUESTS, INBOXES + '>');

    private static final PermissionOptions DENIED_TO_AUTH_USERS =
            new PermissionOptions(new SubjectRules(null, List.of(REQUESTS)), SubjectRules.allowAll(), null);
    private static final PermissionOptions DENIED_TO_OTHERS =
            new PermissionOptions(new SubjectRules(null, ALL), new SubjectRules(null, ALL), null);

    private CalloutSubjects() {}

    /** A user of the callout's account, without the subjects that it may not use. */
    public static UserIdentity restrict(UserIdentity user, boolean isAuthUser) {
        return user.withPermissions(
                Permissions.without(user.permissions(), isAuthUser ? DENIED_TO_AUTH_USERS : DENIED_TO_OTHERS));
    }

    /** Whether a valid filter matches any of these subjects, and the user is {@linkplain #restrict excluded} from them. */
    public static boolean wouldReveal(String filter, Permissions user) {
        return user.options().subscribe().deny().containsAll(ALL)
                && Stream.of(REQUESTS, INBOXES + '*', INBOXES + "*.*") // nobody can guess the tokens of an inbox
                        .anyMatch(subject -> Subjects.covers(filter, subject));
    }
}
