package dev.natsbroker.broker.jetstream.api;

import java.util.List;

/** All endpoints of the API. A request for any other subject gets no response. */
final class ApiEndpoints {

    private ApiEndpoints() {}

    /** What the accounts with JetStream may request. */
    static ApiTable ofAccounts(ApiContext context, ExtensionGuard guard, StreamAdmin admin) {
        return new ApiTable(List.of(
                new AccountApi(context, admin).endpoints(),
                new StreamApi(context, guard, admin).endpoints(),
                new StreamListApi(context, admin).endpoints(),
                new MessageApi(context, admin).endpoints(),
                new ConsumerApi(context).endpoints(),
                new ConsumerCreateApi(context, guard).endpoints(),
                new SnapshotApi(context).endpoints(),
                new RedriveApi(context, guard).endpoints(),
                new ListingApi(context).endpoints(),
                new RestoreApi(context, guard, admin).endpoints(),
                new PeerApi(context, admin).endpoints()));
    }

    /** What the system account may request. A standalone server does not respond to requests about the cluster. */
    static ApiTable ofSystem(ApiContext context, StreamAdmin admin, boolean isClustered) {
        return new ApiTable(List.of(
                new SystemApi(admin).endpoints(),
                isClustered ? new PeerApi(context, admin).systemEndpoints() : List.of(),
                isClustered ? new RescueApi(admin).endpoints() : List.of()));
    }
}
