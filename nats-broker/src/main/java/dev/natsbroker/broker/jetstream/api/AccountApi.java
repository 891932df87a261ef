package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.limits.Tier;
import dev.natsbroker.broker.jetstream.info.AccountInfo;
import dev.natsbroker.broker.jetstream.info.AccountTier;
import dev.natsbroker.broker.jetstream.info.JetStreamAccountLimits;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reports an account's JetStream usage and limits. Called on the control lane. */
record AccountApi(ApiContext context, StreamAdmin admin) {
    /** Placeholder for the limits of an account with tiered limits, and for those of a removed tier. */
    private static final JetStreamAccountLimits OF_TIERS = new JetStreamAccountLimits(0, 0, 0, 0, 0, 0, 0, false);

    private static final List<String> TIERS = List.of("R1", "R2", "R3", "R4", "R5");

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("INFO", "account_info_response", this::info).atMetaLeader());
    }

    private CompletionStage<ApiResponse> info(ApiRequest request) {
        JetStreamAccount account = request.account();
        JetStreamAccountOptions limits = account.resources().limits();
        List<StreamConfig> streams = admin.streams(account).all();
        List<Usage> usage = admin.usage(account);
        Map<String, AccountTier> tiers = limits.tiers().isEmpty() ? Map.of() : tiers(limits, streams, usage);
        AccountInfo info = new AccountInfo(
                used(new Tier(limits, 0), streams, usage, tiers.isEmpty() ? limits(limits) : OF_TIERS),
                Objects.requireNonNullElse(context.options().domain(), ""),
                account.resources().totals().api(ApiLevel.CURRENT),
                tiers);
        return CompletableFuture.completedFuture(ApiResponse.of("account_info_response", info));
    }

    /** A removed tier is reported as long as it still has usage. */
    private static Map<String, AccountTier> tiers(
            JetStreamAccountOptions account, List<StreamConfig> streams, List<Usage> usage) {
        Map<String, AccountTier> tiers = new TreeMap<>();
        account.tiers()
                .forEach((name, limits) ->
                        tiers.put(name, used(new Tier(limits, replicasOf(name)), streams, usage, limits(limits))));
        for (String name : TIERS) {
            AccountTier left = used(new Tier(account, replicasOf(name)), streams, usage, OF_TIERS);
            if (left.streams() > 0 || left.consumers() > 0) {
                tiers.putIfAbsent(name, left);
            }
        }
        return tiers;
    }

    /** No stream belongs to a tier with another name than R1 to R5. */
    private static int replicasOf(String tier) {
        return TIERS.contains(tier) ? TIERS.indexOf(tier) + 1 : -1;
    }

    private static AccountTier used(
            Tier tier, List<StreamConfig> streams, List<Usage> usage, JetStreamAccountLimits limits) {
        return new AccountTier(
                tier.stored(usage, true),
                tier.stored(usage, false),
                tier.reportedAsReserved(streams, true),
                tier.reportedAsReserved(streams, false),
                tier.count(streams),
                tier.consumers(usage),
                limits);
    }

    private static JetStreamAccountLimits limits(JetStreamAccountOptions limits) {
        return new JetStreamAccountLimits(
                limits.maxMemoryBytes(),
                limits.maxFileBytes(),
                limits.maxStreams(),
                limits.maxConsumers(),
                limits.maxAckPending(),
                limits.memoryMaxStreamBytes(),
                limits.diskMaxStreamBytes(),
                limits.maxBytesRequired());
    }
}
