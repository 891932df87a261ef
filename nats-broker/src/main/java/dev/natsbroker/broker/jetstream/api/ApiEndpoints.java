package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The endpoints of the API by their subjects. A request for any other subject gets no response. Immutable. */
final class ApiEndpoints {
    private static final int KEY_TOKENS = 2;

    /** By the first two tokens: no endpoint has a wildcard there. */
    private final Map<String, List<ApiEndpoint>> byKey = new HashMap<>();

    private ApiEndpoints(List<List<ApiEndpoint>> endpoints) {
        for (ApiEndpoint endpoint : endpoints.stream().flatMap(List::stream).toList()) {
            byKey.computeIfAbsent(keyOf(endpoint.pattern()), key -> new ArrayList<>())
                    .add(endpoint);
        }
    }

    /** What the accounts with JetStream may request. */
    static ApiEndpoints ofAccounts(ApiContext context, ExtensionGuard guard, StreamAdmin admin) {
        return new ApiEndpoints(List.of(
                new AccountApi(context, admin).endpoints(),
                new StreamApi(context, guard, admin).endpoints(),
                new MessageApi(context, admin).endpoints(),
                new ConsumerApi(context).endpoints(),
                new ConsumerCreateApi(context, guard, admin).endpoints(),
                new SnapshotApi(context).endpoints(),
                new RedriveApi(context, guard).endpoints(),
                new SilenceApi(admin).endpoints(),
                new ListingApi(context).endpoints(),
                new RestoreApi(context, guard, admin).endpoints(),
                new PeerApi(context, admin).endpoints()));
    }

    /** What the system account may request. A standalone server does not respond to requests about the cluster. */
    static ApiEndpoints ofSystem(ApiContext context, StreamAdmin admin, boolean isClustered) {
        return new ApiEndpoints(List.of(
                new SystemApi(admin).endpoints(),
                isClustered ? new PeerApi(context, admin).systemEndpoints() : List.of(),
                isClustered ? new RescueApi(admin).endpoints() : List.of(),
                isClustered ? new RebalanceApi(admin).endpoints() : List.of()));
    }

    /** The endpoint for a subject without {@code $JS.API.}, or null if there is none. */
    @Nullable
    ApiEndpoint find(String subject) {
        for (ApiEndpoint endpoint : byKey.getOrDefault(keyOf(subject), List.of())) {
            if (Subjects.matches(endpoint.pattern(), subject)) {
                return endpoint;
            }
        }
        return null;
    }

    private static String keyOf(String subject) {
        int at = -1;
        for (int i = 0; i < KEY_TOKENS; i++) {
            int dot = subject.indexOf('.', at + 1);
            if (dot < 0) {
                return subject;
            }
            at = dot;
        }
        return subject.substring(0, at);
    }
}
