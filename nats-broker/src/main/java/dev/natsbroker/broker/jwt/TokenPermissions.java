package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads the permission claims {@code pub}, {@code sub} and {@code resp}. */
final class TokenPermissions {
    private TokenPermissions() {}

    /** The permissions, or null if the JWT has none. */
    static @Nullable PermissionOptions read(JsonNode fields) {
        SubjectRules publish = rules(fields.path("pub"));
        SubjectRules subscribe = rules(fields.path("sub"));
        JsonNode responses = fields.path("resp");
        if (publish.equals(SubjectRules.allowAll())
                && subscribe.equals(SubjectRules.allowAll())
                && !responses.isObject()) {
            return null;
        }
        return new PermissionOptions(
                publish,
                subscribe,
                responses.isObject()
                        ? new ResponseOptions(
                                responses.path("max").asInt(0),
                                Duration.ofNanos(responses.path("ttl").asLong(0)))
                        : null);
    }

    private static SubjectRules rules(JsonNode rules) {
        List<String> allow = texts(rules.path("allow"));
        return new SubjectRules(allow.isEmpty() ? null : allow, texts(rules.path("deny")));
    }

    static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asString("")));
        return texts;
    }
}
