package dev.natsbroker.autoconfigure.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Authentication with access tokens from an OpenID Connect provider.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class OidcCalloutProperties {
    /** URI of the token issuer. Setting it enables OpenID Connect authentication. */
    private @Nullable String issuerUri;

    /** Accepted audiences. A token must have at least one. */
    private List<String> audiences = new ArrayList<>();

    /** Timeout of a decision, including requests to the issuer. Must be shorter than the server's authentication timeout. */
    private Duration timeout = Duration.ofMillis(1500);

    /** Claim that holds the user name. */
    private String userClaim = "sub";

    /** Account of the users. Supports {claim} placeholders. */
    private @Nullable String account;

    /** Subjects that every user may publish to. Supports {claim} placeholders. */
    private List<String> publish = new ArrayList<>();

    /** Subjects that every user may subscribe to. Supports {claim} placeholders. */
    private List<String> subscribe = new ArrayList<>();

    /** Name or path of the claim that holds the user's roles. */
    private String rolesClaim = "roles";

    /** Additional permissions by role name. */
    private Map<String, Role> roles = new LinkedHashMap<>();

    public @Nullable String getIssuerUri() {
        return issuerUri;
    }

    public void setIssuerUri(@Nullable String issuerUri) {
        this.issuerUri = issuerUri;
    }

    public List<String> getAudiences() {
        return audiences;
    }

    public void setAudiences(List<String> audiences) {
        this.audiences = audiences;
    }

    public Duration getTimeout() {
        return timeout;
    }

    public void setTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    public String getUserClaim() {
        return userClaim;
    }

    public void setUserClaim(String userClaim) {
        this.userClaim = userClaim;
    }

    public @Nullable String getAccount() {
        return account;
    }

    public void setAccount(@Nullable String account) {
        this.account = account;
    }

    public List<String> getPublish() {
        return publish;
    }

    public void setPublish(List<String> publish) {
        this.publish = publish;
    }

    public List<String> getSubscribe() {
        return subscribe;
    }

    public void setSubscribe(List<String> subscribe) {
        this.subscribe = subscribe;
    }

    public String getRolesClaim() {
        return rolesClaim;
    }

    public void setRolesClaim(String rolesClaim) {
        this.rolesClaim = rolesClaim;
    }

    public Map<String, Role> getRoles() {
        return roles;
    }

    public void setRoles(Map<String, Role> roles) {
        this.roles = roles;
    }

    /** Account and permissions of a role. */
    public static class Role {
        /** Account of the users with this role, instead of the common account. */
        private @Nullable String account;

        /** Subjects that users with this role may publish to. */
        private List<String> publish = new ArrayList<>();

        /** Subjects that users with this role may subscribe to. */
        private List<String> subscribe = new ArrayList<>();

        public @Nullable String getAccount() {
            return account;
        }

        public void setAccount(@Nullable String account) {
            this.account = account;
        }

        public List<String> getPublish() {
            return publish;
        }

        public void setPublish(List<String> publish) {
            this.publish = publish;
        }

        public List<String> getSubscribe() {
            return subscribe;
        }

        public void setSubscribe(List<String> subscribe) {
            this.subscribe = subscribe;
        }
    }
}
