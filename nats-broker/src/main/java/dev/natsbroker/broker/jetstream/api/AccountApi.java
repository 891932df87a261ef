package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.engine.AccountResources;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StorageUsage;
import dev.natsbroker.broker.jetstream.info.AccountInfo;
import dev.natsbroker.broker.jetstream.info.AccountTier;
import dev.natsbroker.broker.jetstream.info.JetStreamAccountLimits;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Tells an account what it uses and may use. Called on the control lane. */
final class AccountApi {
    /** What stands in the place of an account's limits if each tier has its own, and of those of a tier that it has lost. */
    private static final JetStreamAccountLimits OF_TIERS = new JetStreamAccountLimits(0, 0, 0, 0, 0, 0, 0, false);

    private static final List<String> TIERS = List.of("R1", "R2", "R3", "R4", "R5");

    private final ApiContext context;

    AccountApi(ApiContext context) {
        this.context = context;
    }

    /** The endpoints. */
    List<ApiEndpoint> endpoints() {
        return List.of(ApiEndpoint.of("INFO", "account_info_response", this::info));
    }

    /** What streams of an account use, to be shown beside their limits. */
    interface Meter {
        /** @param tier the name of a tier, or null for all streams */
        AccountTier read(@Nullable String tier, JetStreamAccountLimits limits);
    }

    private CompletionStage<ApiResponse> info(ApiRequest request) {
        JetStreamAccount account = request.account();
        return info(request, (name, limits) -> name == null ? used(account, limits) : tier(name, account, limits));
    }

    CompletionStage<ApiResponse> info(ApiRequest request, Meter meter) {
        JetStreamAccountOptions limits = request.account().resources().limits();
        Map<String, AccountTier> tiers = new TreeMap<>();
        limits.tiers().forEach((name, tier) -> tiers.put(name, meter.read(name, limits(tier))));
        if (!tiers.isEmpty()) {
            addLostTiers(tiers, meter);
        }
        AccountInfo info = new AccountInfo(
                meter.read(null, tiers.isEmpty() ? limits(limits) : OF_TIERS),
                Objects.requireNonNullElse(context.options().domain(), ""),
                request.account().resources().totals().api(ApiLevel.CURRENT),
                tiers);
        return CompletableFuture.completedFuture(
                ApiResponse.of("account_info_response").inline(info).build());
    }

    /** The owner has to see what is left in a tier that was taken away. */
    private static void addLostTiers(Map<String, AccountTier> tiers, Meter meter) {
        for (String name : TIERS) {
            tiers.computeIfAbsent(name, lost -> {
                AccountTier left = meter.read(lost, OF_TIERS);
                return left.streams() > 0 || left.consumers() > 0 ? left : null;
            });
        }
    }

    /** All streams of a lone server belong to the tier of those with one replica. */
    private static AccountTier tier(String name, JetStreamAccount account, JetStreamAccountLimits limits) {
        return name.equals(JetStreamAccountOptions.TIER)
                ? used(account, limits)
                : new AccountTier(0, 0, 0, 0, 0, 0, limits);
    }

    private static AccountTier used(JetStreamAccount account, JetStreamAccountLimits limits) {
        AccountResources resources = account.resources();
        StorageUsage usage = resources.usage();
        return new AccountTier(
                usage.used(true),
                usage.used(false),
                usage.reserved(true),
                usage.reserved(false),
                account.streams().size(),
                resources.consumers(),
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
