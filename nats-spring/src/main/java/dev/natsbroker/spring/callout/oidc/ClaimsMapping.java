package dev.natsbroker.spring.callout.oidc;

import dev.natsbroker.spring.callout.AuthDecision;
import dev.natsbroker.spring.callout.AuthorizedUser;
import dev.natsbroker.spring.callout.AuthorizedUser.SubjectRules;
import dev.natsbroker.spring.callout.oidc.ClaimText.UnusableClaimException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Maps the claims of a token to a user with an account and permissions. The account and subjects may contain <code>{claim}</code>
 * placeholders. Anything that neither {@code everybody} nor a role grants is denied.
 *
 * @param userClaim the claim that holds the user name
 * @param rolesClaim the claim that holds the roles, as a list or a space-separated string; may be a path such as {@code realm_access.roles}
 * @param everybody the grant for all tokens
 * @param roles additional grants by role; the first role that names an account selects it, and roles of other accounts are then ignored
 * @since 0.2.0
 */
public record ClaimsMapping(String userClaim, String rolesClaim, Grant everybody, Map<String, Grant> roles) {
    /** Copies the roles, in their order. */
    public ClaimsMapping {
        roles = new LinkedHashMap<>(roles);
    }

    /**
     * The account and permissions granted by a token or a role.
     *
     * @param account the account; null or empty for the account of the {@code everybody} grant
     * @param publish subjects to publish to
     * @param subscribe subjects to subscribe to
     */
    public record Grant(@Nullable String account, List<String> publish, List<String> subscribe) {
        /** Copies the lists, and validates the subjects before the first client connects. */
        public Grant {
            account = account == null || account.isBlank() ? null : account;
            publish = List.copyOf(publish);
            subscribe = List.copyOf(subscribe);
            AuthorizedUser.in("example")
                    .withPublish(rules(publish.stream().map(ClaimText::example).toList()))
                    .withSubscribe(
                            rules(subscribe.stream().map(ClaimText::example).toList()));
        }
    }

    /** Returns the user for the claims of a valid token, or a refusal with the reason. */
    AuthDecision decide(Map<String, Object> claims) {
        try {
            return user(claims);
        } catch (UnusableClaimException e) {
            return AuthDecision.refuse(String.valueOf(e.getMessage()));
        }
    }

    private AuthDecision user(Map<String, Object> claims) throws UnusableClaimException {
        List<Grant> grants = new ArrayList<>();
        grants.add(everybody);
        Set<String> held = rolesOf(claims);
        roles.forEach((role, grant) -> {
            if (held.contains(role)) {
                grants.add(grant);
            }
        });
        String account = accountOf(grants, claims);
        if (account == null) {
            return AuthDecision.refuse("neither the configuration nor a role of the token names an account");
        }
        List<String> publish = new ArrayList<>();
        List<String> subscribe = new ArrayList<>();
        for (Grant grant : grants) {
            if (grant == everybody
                    || grant.account() == null
                    || account.equals(ClaimText.fill(grant.account(), claims))) {
                addAll(publish, grant.publish(), claims);
                addAll(subscribe, grant.subscribe(), claims);
            }
        }
        if (publish.isEmpty() && subscribe.isEmpty()) {
            return AuthDecision.refuse("no role of the token allows anything; it has " + held);
        }
        Object name = ClaimText.claim(claims, userClaim);
        return AuthorizedUser.in(account)
                .named(name == null ? null : name.toString())
                .withPublish(rules(publish))
                .withSubscribe(rules(subscribe));
    }

    private static @Nullable String accountOf(List<Grant> grants, Map<String, Object> claims)
            throws UnusableClaimException {
        for (Grant grant : grants.subList(1, grants.size())) {
            if (grant.account() != null) {
                return ClaimText.fill(grant.account(), claims);
            }
        }
        String account = grants.get(0).account();
        return account == null ? null : ClaimText.fill(account, claims);
    }

    private static void addAll(List<String> target, List<String> subjects, Map<String, Object> claims)
            throws UnusableClaimException {
        for (String subject : subjects) {
            target.add(ClaimText.fill(subject, claims));
        }
    }

    /** An empty list would allow everything. */
    private static SubjectRules rules(List<String> allow) {
        return allow.isEmpty() ? SubjectRules.NOTHING : new SubjectRules(allow, List.of());
    }

    private Set<String> rolesOf(Map<String, Object> claims) {
        Object value = ClaimText.claim(claims, rolesClaim);
        Set<String> held = new TreeSet<>();
        if (value instanceof Collection<?> several) {
            several.forEach(role -> held.add(String.valueOf(role)));
        } else if (value != null) {
            held.addAll(List.of(value.toString().trim().split("\\s+")));
        }
        return held;
    }
}
