package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.auth.JwtValidity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks when the JWTs expire that the server depends on. Those of clients are left out: clients renew them, often every few minutes. */
record JwtChecks(Inspection inspection) {
    /** An account that has stayed expired for this long was meant to end. Its clients are reported if they still try. */
    private static final Duration ABANDONED = Duration.ofDays(7);

    void run() {
        Instant now = inspection.now().date();
        List<JwtValidity> all = inspection.view().expiringJwts();
        Set<String> abandoned = all.stream()
                .filter(jwt ->
                        jwt.kind() == JwtValidity.Kind.ACCOUNT && jwt.expires().isBefore(now.minus(ABANDONED)))
                .map(JwtValidity::account)
                .filter(account -> !account.equals(inspection.view().options().systemAccount()))
                .collect(Collectors.toSet());
        for (JwtValidity jwt : all) {
            // No tool renews an operator, and its key may be locked away, so even a short life gets the longest notice.
            Instant start = jwt.kind() == JwtValidity.Kind.OPERATOR ? Instant.MIN : jwt.issued();
            Lifetime lifetime = new Lifetime(start, jwt.expires());
            FindingSeverity severity = lifetime.severityAt(now);
            if (severity != null && !abandoned.contains(jwt.account())) {
                inspection.add(about(jwt)
                        .finding(severity, FindingKind.JWT_EXPIRY, lifetime.phraseAt(now))
                        .because(consequence(jwt) + " after " + jwt.expires() + '.')
                        .remedy(remedy(jwt))
                        .since(lifetime.announced()));
            }
        }
    }

    private Affected about(JwtValidity jwt) {
        Affected ofServer = inspection.server().part(jwt.name());
        Affected ofAccount = Affected.account(jwt.account()).part(jwt.name());
        return switch (jwt.kind()) {
            case OPERATOR -> ofServer.called("The JWT of operator " + jwt.name());
            case ACCOUNT -> ofAccount.called("The JWT of the account");
            case ACTIVATION -> ofAccount.called("The activation of the import " + jwt.name());
            case LEAF_REMOTE ->
                ofServer.called(
                        "The JWT in " + jwt.name() + " of " + inspection.view().serverName());
        };
    }

    private static String consequence(JwtValidity jwt) {
        return switch (jwt.kind()) {
            case OPERATOR ->
                "The server refuses the logins and updates of the operator's accounts, and does not start,";
            case ACCOUNT -> "The account's clients are disconnected and rejected";
            case ACTIVATION -> "The import carries no messages";
            case LEAF_REMOTE -> "The hub disconnects and rejects this leaf node";
        };
    }

    private static String remedy(JwtValidity jwt) {
        return switch (jwt.kind()) {
            case OPERATOR -> "Sign the JWT again with a later expiry, put it into the configuration, and reload it.";
            case ACCOUNT ->
                "Sign the JWT again with a later expiry. Then push it to the resolver, or put it into"
                        + " resolver_preload and reload the configuration.";
            case ACTIVATION ->
                "Put a new activation token into the account's JWT, or remove the import."
                        + " Then push that JWT to the resolver, or put it into resolver_preload and reload the configuration.";
            case LEAF_REMOTE -> "Replace the credentials file, and reload the configuration.";
        };
    }
}
