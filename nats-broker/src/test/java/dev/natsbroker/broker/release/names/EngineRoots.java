package dev.natsbroker.broker.release.names;

import static dev.natsbroker.broker.release.names.Format.GO_JSON;
import static dev.natsbroker.broker.release.names.Format.JACKSON;
import static dev.natsbroker.broker.release.names.Format.JAVA_JSON;
import static dev.natsbroker.broker.release.names.Use.SENT;
import static dev.natsbroker.broker.release.names.Use.STORED;
import static java.util.Map.entry;

import dev.natsbroker.broker.jetstream.peer.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The documents that the engine stores and sends. When a class is renamed or moved, only this file changes. */
final class EngineRoots {

    /** The beginning of the path of a call. */
    static final String CALL = "call:";

    /** How many places in each class write or read JSON. Before you change a number, see that {@link #documents} has the type of the new place. */
    static final Map<String, Integer> USES = Map.ofEntries(
            entry("Calls", 6),
            entry("ClusterNode", 2),
            entry("Codec", 2),
            entry("ConsumerArchive", 2),
            entry("ConsumerDefinition", 2),
            entry("ConsumerStateJson", 1),
            entry("GroupNote", 1),
            entry("GroupStores", 2),
            entry("MetaGroup", 3),
            entry("RecordFile", 2),
            entry("RedriveNote", 2),
            entry("ReplicaFiles", 5),
            entry("ServerInfo", 1), // INFO, whose names are literals
            entry("SessionRecord", 2),
            entry("SessionState", 3),
            entry("SharedGroups", 2),
            entry("StoreIdentity", 1),
            entry("StoreImports", 2),
            entry("StreamDefinition", 2),
            entry("StreamGroup", 2),
            entry("TakeoverFiles", 2));

    private static final String ENGINE = "dev.natsbroker.broker.";

    private EngineRoots() {}

    static List<Root> with(List<Call<?, ?>> calls) {
        List<Root> roots = new ArrayList<>(documents());
        calls.forEach(call -> roots.addAll(of(call)));
        return roots;
    }

    static List<Root> of(Call<?, ?> call) {
        String path = CALL + Name.word(call.name());
        return List.of(
                new Root(SENT, path, Call.class, JAVA_JSON),
                new Root(SENT, path + ".request", call.question(), JAVA_JSON),
                new Root(SENT, path + ".response", call.answer(), JAVA_JSON));
    }

    private static List<Root> documents() {
        return List.of(
                root(STORED, "catalog", JAVA_JSON, "jetstream.meta.CatalogChange"),
                root(STORED, "group-note", JAVA_JSON, "jetstream.group.GroupNote"),
                root(STORED, "manifest", JAVA_JSON, "jetstream.replica.Manifest"),
                root(STORED, "manifest-mark", JAVA_JSON, "jetstream.replica.ReplicaFiles$Marked"),
                root(STORED, "store-identity", JAVA_JSON, "jetstream.cluster.StoreIdentity$Contents"),
                root(STORED, "store-import", JAVA_JSON, "jetstream.group.StoreImports$Entry"),
                root(STORED, "redrive-note", JAVA_JSON, "jetstream.redrive.RedriveNote$Content"),
                root(STORED, "takeover-plan", JAVA_JSON, "jetstream.takeover.TakeoverPlan"),
                root(STORED, "mqtt-session", JAVA_JSON, "mqtt.session.SessionState"),
                root(STORED, "mqtt-subscription", JAVA_JSON, "mqtt.session.SessionSubscription"),
                root(STORED, "mqtt-shared-group", JAVA_JSON, "mqtt.session.SharedGroups$Members"),
                root(STORED, "stream", GO_JSON, "jetstream.engine.storage.StreamDefinition"),
                root(STORED, "consumer", GO_JSON, "jetstream.engine.storage.ConsumerDefinition"),
                root(STORED, "archived-consumer", GO_JSON, "jetstream.engine.storage.ConsumerArchive"),
                root(STORED, "archived-stream-state", GO_JSON, "jetstream.info.StreamState"),
                root(STORED, "archived-positions", GO_JSON, "jetstream.api.ArchivedPositions"),
                root(STORED, "subject-limit", GO_JSON, "jetstream.model.SubjectLimit"),
                root(STORED, "sender-header", GO_JSON, "routing.VerifiedSender$Sender"),
                root(SENT, "heartbeat", JAVA_JSON, "jetstream.peer.Heartbeat"),
                root(SENT, "rejection", JAVA_JSON, "jetstream.peer.Calls$Rejection"),
                root(SENT, "latency-report", GO_JSON, "routing.ResponderLatency$Reported"),
                root(SENT, "subscriber-count", GO_JSON, "system.SubscriberCount$Question"),
                root(SENT, "migration-step", JACKSON, "jetstream.engine.MigrationStep"));
    }

    /** By name, since most of these classes are not public. */
    private static Root root(Use use, String name, Format format, String className) {
        try {
            return new Root(use, name, Class.forName(ENGINE + className), format);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "There is no class " + className + ": in EngineRoots, name the class that '" + name + "' has now",
                    e);
        }
    }
}
