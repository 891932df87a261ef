package dev.natsbroker.broker.system;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.SenderInfo;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The response to a client's user info request: its user, account and permissions. Client libraries wait a second for it, also when the server
 * has just started, so it is written without the JSON mapper.
 *
 * @param permissions null without restrictions
 * @param leftNanos the time until the client's authentication expires; 0 for never
 */
record UserInfo(SenderInfo client, @Nullable Permissions permissions, long leftNanos) {
    /** The complete response of {@code server}. */
    byte[] encode(ServerIdentity server) {
        return GoJson.streamed(json -> {
            json.writeStartObject();
            json.writeName("server");
            server.writeTo(json);
            json.writeObjectPropertyStart("data");
            writeMembers(json);
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    private void writeMembers(JsonGenerator json) {
        json.writeStringProperty("user", Objects.requireNonNullElse(client.user(), ""));
        json.writeStringProperty("account", client.account());
        json.writeStringProperty("account_name", client.accountName());
        String name = client.signed() == null ? null : client.signed().name();
        if (name != null && !name.isEmpty()) {
            json.writeStringProperty("user_name", name);
        }
        if (permissions != null) {
            writePermissions(json, permissions);
        }
        if (leftNanos != 0) {
            json.writeNumberProperty("expires", leftNanos);
        }
    }

    /** Publish and subscribe permissions are always both written. */
    private static void writePermissions(JsonGenerator json, Permissions granted) {
        json.writeObjectPropertyStart("permissions");
        writeRules(json, "publish", granted.options().publish());
        writeRules(json, "subscribe", granted.options().subscribe());
        ResponseOptions responses = granted.responses();
        if (responses != null) {
            json.writeObjectPropertyStart("responses");
            json.writeNumberProperty("max", responses.maxMessages());
            json.writeNumberProperty("ttl", responses.expires().toNanos());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void writeRules(JsonGenerator json, String name, SubjectRules rules) {
        json.writeObjectPropertyStart(name);
        writeSubjects(json, "allow", Objects.requireNonNullElse(rules.allow(), List.of()));
        writeSubjects(json, "deny", rules.deny());
        json.writeEndObject();
    }

    private static void writeSubjects(JsonGenerator json, String name, List<String> subjects) {
        if (!subjects.isEmpty()) {
            json.writeArrayPropertyStart(name);
            subjects.forEach(json::writeString);
            json.writeEndArray();
        }
    }
}
