package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The endpoints of a server in a cluster: those of a single server, some of them with other handlers. */
final class ClusterEndpoints {

    /**
     * What the servers of a cluster listen to in each account. Pulls and direct gets are left out, so that they go to one server only, and find no
     * responders if none serves them.
     */
    static final List<String> SUBJECTS = List.of(
            "INFO",
            "STREAM.>",
            "CONSUMER.CREATE.>",
            "CONSUMER.DURABLE.>",
            "CONSUMER.NAMES.>",
            "CONSUMER.LIST.>",
            "CONSUMER.INFO.>",
            "CONSUMER.DELETE.>",
            "CONSUMER.PAUSE.>",
            "CONSUMER.UNPIN.>",
            "CONSUMER.RESET.>",
            "CONSUMER.LEADER.>",
            "CONSUMER.PEER.>");

    private ClusterEndpoints() {}

    static List<ApiEndpoint> ofAccounts(ApiContext context, ClusterNode node) {
        CatalogApi catalog = new CatalogApi(context, node);
        PeerApi peers = new PeerApi(node, catalog);
        return ApiEndpoints.all(context).stream()
                .map(single -> switch (single.pattern()) {
                    case "INFO" -> ofMeta(single, catalog::accountInfo);
                    case "STREAM.CREATE.*" -> ofMeta(single, catalog::create);
                    case "STREAM.UPDATE.*" -> ofMeta(single, catalog::update);
                    case "STREAM.DELETE.*" -> ofMeta(single, catalog::delete);
                    case "STREAM.NAMES" -> ofMeta(single, catalog::names);
                    case "STREAM.LIST" -> ofMeta(single, catalog::list);
                    case "STREAM.RESTORE.*" -> ofMeta(single, catalog::restore);
                    case "STREAM.CANCEL_MOVE.*" ->
                        ofMeta(single, request -> peers.cancelMove(single.streamOf(request), single.type()));
                    case "STREAM.PEER.REMOVE.*",
                            "STREAM.PEER.EVACUATE.*",
                            "CONSUMER.PEER.REMOVE.*.*",
                            "CONSUMER.PEER.EVACUATE.*.*" ->
                        ofMeta(single, request -> peers.removePeer(single, request));
                    case "STREAM.LEADER.STEPDOWN.*", "CONSUMER.LEADER.STEPDOWN.*.*" ->
                        single.answeredBy(request -> peers.stepDown(single, request));
                    case "STREAM.INFO.*" ->
                        single.answeredBy(request -> new StreamApi(context)
                                .info(request, memberOf(node).catalogInfos().alternatesOf(single.streamOf(request))));
                    case "STREAM.MSG.GET.*" -> single.answeredBy(new LinearizableRead(node, single));
                    default -> single;
                })
                .toList();
    }

    static List<ApiEndpoint> ofSystem(ApiContext context, ClusterNode node) {
        List<ApiEndpoint> all = new ArrayList<>(new PeerApi(node, new CatalogApi(context, node)).systemEndpoints());
        all.addAll(new RescueApi(node).endpoints());
        return all;
    }

    private static ApiEndpoint ofMeta(ApiEndpoint single, ApiHandler handler) {
        return single.answeredBy(ApiEndpoint.Scope.META, handler);
    }

    /** No request is given to a handler before the server has found its cluster. */
    static ClusterMember memberOf(ClusterNode node) {
        return Objects.requireNonNull(node.member());
    }
}
