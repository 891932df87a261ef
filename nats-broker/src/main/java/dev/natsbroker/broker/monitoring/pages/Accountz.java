package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.InterestStats;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The page {@code /accountz}: the names of all accounts, or one account in detail.
 *
 * @hidden
 */
public record Accountz(
        String serverId,
        Instant now,
        @OmitEmpty @Nullable String systemAccount,
        @OmitEmpty List<String> accounts,
        @OmitEmpty @Nullable Detail accountDetail) {

    /**
     * One account.
     *
     * @param expired always false without JWTs
     * @param complete whether the account is fully resolved; always true without JWTs
     */
    record Detail(
            String accountName,
            Instant updateTime,
            @OmitEmpty boolean isSystem,
            boolean expired,
            boolean complete,
            boolean jetstreamEnabled,
            int leafnodeConnections,
            int clientConnections,
            int subscriptions,
            @OmitEmpty Map<String, List<Destination>> mappings,
            @OmitEmpty List<AccountSharing.Export> exports,
            @OmitEmpty List<AccountSharing.Import> imports,
            @OmitEmpty String jwt,
            @OmitEmpty String issuerKey,
            @OmitEmpty String nameTag,
            @OmitEmpty List<String> tags,
            @OmitEmpty @Nullable Object decodedJwt,
            @OmitEmpty List<AccountClaims.Issue> validationResultJwt,
            @OmitEmpty Map<String, Instant> revokedUser,
            InterestStats sublistStats) {}

    /**
     * A destination of a mapping.
     *
     * @param weight the cumulative percentage, including this destination
     * @hidden
     */
    public record Destination(
            String subject, int weight, @OmitEmpty @Nullable String cluster) {}
}
