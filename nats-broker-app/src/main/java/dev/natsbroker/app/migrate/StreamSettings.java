package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.model.MigrationMark;
import java.util.List;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The configuration of a stream in service, and the forms that it takes during its migration.
 *
 * @param json as the old system reports it; not modified
 */
record StreamSettings(ObjectNode json) {

    /** In the only subject of a frozen stream. A subject marks it because nats-server 2.9 has no metadata. */
    private static final String FROZEN = "$MIGRATED";

    /** With these a copy would remove, produce or serve messages by itself, or refuse to follow the original's removals. */
    private static final List<String> NOT_WHILE_COPYING = List.of(
            "max_msgs",
            "max_age",
            "allow_msg_ttl",
            "subject_delete_marker_ttl",
            "allow_msg_schedules",
            "discard_new_per_subject",
            "mirror",
            "sources",
            "republish",
            "allow_direct",
            "mirror_direct",
            "sealed",
            "deny_delete",
            "deny_purge");

    /** The settings that a copy remembers; null for an ordinary stream. */
    static @Nullable StreamSettings savedIn(StreamDetails copy) {
        JsonNode saved = copy.config().path("metadata").path(MigrationMark.KEY);
        return saved.isString()
                ? new StreamSettings(ApiClient.JSON.readValue(saved.asString(), ObjectNode.class))
                : null;
    }

    static boolean isFrozen(StreamDetails stream) {
        JsonNode subjects = stream.config().path("subjects");
        return subjects.size() == 1
                && List.of(subjects.path(0).asString().split("\\.")).contains(FROZEN);
    }

    String name() {
        return json.path("name").asString();
    }

    boolean is(String flag) {
        return json.path(flag).asBoolean(false);
    }

    boolean hasRetention(String policy) {
        return json.path("retention").asString().equals(policy);
    }

    boolean isMirror() {
        return json.hasNonNull("mirror");
    }

    boolean acceptsWrites() {
        return !isMirror() && !is("sealed");
    }

    /** Whether it stores messages even when it is frozen. The new stream produces the same ones. */
    boolean growsByItself() {
        return isMirror()
                || is("allow_msg_schedules")
                || json.path("subject_delete_marker_ttl").asLong(0) > 0;
    }

    /** Its mirror or its sources. */
    List<JsonNode> origins() {
        return isMirror()
                ? List.of(json.path("mirror"))
                : List.copyOf(json.path("sources").values());
    }

    /** The names of its origins in the same account. */
    List<String> localOrigins() {
        return origins().stream()
                .filter(origin -> !isExternal(origin))
                .map(origin -> origin.path("name").asString())
                .toList();
    }

    static boolean isExternal(JsonNode origin) {
        return origin.hasNonNull("external");
    }

    /** For the copy, which remembers these settings so that a later run can complete or undo the switch. */
    ObjectNode forCopy(int replicas) {
        ObjectNode config = withReplicas(replicas).remove(NOT_WHILE_COPYING);
        if (!keepsNewestOfEachSubject()) {
            config.remove("max_msgs_per_subject");
        }
        if (hasRetention("interest")) {
            config.put("retention", "limits");
        }
        if (config.path("subjects").isEmpty()) { // the default, its name, may be a subject of another stream
            config.putArray("subjects").add("$MIGRATING." + name());
        }
        config.putObject("metadata").put(MigrationMark.KEY, json.toString());
        return config;
    }

    /** If so, as in a bucket, the copy evicts only what the original has evicted, which spares listing the gaps. */
    private boolean keepsNewestOfEachSubject() {
        return json.path("max_msgs_per_subject").asLong(0) == 1
                || hasRetention("limits") && is("deny_delete") && !is("allow_msg_ttl") && !is("sealed");
    }

    /** For the update that puts the copy into service. */
    ObjectNode forCompletion(int replicas) {
        ObjectNode config = withReplicas(replicas);
        config.withObjectProperty("metadata").put(MigrationMark.KEY, MigrationMark.COMPLETE);
        return config;
    }

    private ObjectNode withReplicas(int replicas) {
        return replicas == 0 ? json.deepCopy() : json.deepCopy().put("num_replicas", replicas);
    }

    /** For the old stream. Its other sources stay, because their origins are frozen before it. */
    ObjectNode frozenOn(String subject) {
        ObjectNode config = json.deepCopy();
        config.putArray("subjects").add(subject);
        if (config.path("sources") instanceof ArrayNode sources) {
            sources.removeIf(StreamSettings::isExternal);
        }
        return config;
    }

    String frozenSubject() {
        return FROZEN + '.' + name();
    }

    /** For servers that require a subject that is republished; null if there is no such subject that clients do not use. */
    @Nullable
    String republishedFrozenSubject() {
        String source = json.path("republish").path("src").asString("");
        String subject = source.replaceAll("(?<![^.])[*>](?![^.])", Matcher.quoteReplacement(FROZEN));
        return subject.equals(source) ? null : subject;
    }
}
