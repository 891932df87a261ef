package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.subject.ServerSubjects;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries the permissions of a restricted connection with its JetStream request to the server that handles it, which may be behind routes,
 * gateways and leaf nodes. It can only restrict, so nobody gains by forging it.
 *
 * <p>The value has four lists, separated by {@code ;}: allowed and denied for publishing, allowed and denied for subscribing. Their entries are
 * URL-encoded, and separated by {@code ,}.
 */
public enum PermissionsHeader {
    /** Of a NATS or MQTT client. */
    CLIENT("Nats-Client-Permissions"),

    /** Of the last restricted leaf node connection that the request has crossed. */
    LEAF_NODE("Nats-Leaf-Permissions");

    private static final int LISTS = 4;
    private static final List<String> ALL = List.of(">");
    private static final String NOTHING = ";>;;>";

    private static final HeaderEdit REMOVAL =
            HeaderEdit.removing(HeaderGuard.of(CLIENT.headerName).and(LEAF_NODE.headerName));

    private final String headerName;

    PermissionsHeader(String headerName) {
        this.headerName = headerName;
    }

    /** The name, without the colon. */
    public String headerName() {
        return headerName;
    }

    /**
     * Returns a copy with the header if the message is a request that {@linkplain ServerSubjects#namesSubjects needs it}, and otherwise the
     * message itself. Permissions that do not fit into {@code sizeMax} are sent as none.
     *
     * @param permissions null if the sender is unrestricted
     */
    public Message addTo(Message message, @Nullable Permissions permissions, int sizeMax) {
        if (permissions == null
                || !ServerSubjects.namesSubjects(
                        message.subjectBuffer(), message.subjectOffset(), message.subjectLength())) {
            return message;
        }
        Message whole = with(message, valueOf(permissions.options()));
        return whole.bodyLength() <= sizeMax ? whole : with(message, NOTHING);
    }

    /** Returns a copy without these headers if {@link #addTo} may have added one, and otherwise the message itself. */
    public static Message removeFrom(Message message) {
        return ServerSubjects.namesSubjects(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                ? REMOVAL.applyIfClaimed(message)
                : message;
    }

    private Message with(Message message, String value) {
        return HeaderEdit.setting(headerName, value).copy(message, new OutboundMessage());
    }

    private static String valueOf(PermissionOptions options) {
        SubjectRules publish = options.publish();
        SubjectRules subscribe = options.subscribe();
        boolean onlyResponds = publish.allow() == null && options.responses() != null;
        return Stream.of(allowed(publish), onlyResponds ? ALL : publish.deny(), allowed(subscribe), subscribe.deny())
                .map(list -> list.stream()
                        .map(entry -> URLEncoder.encode(entry, StandardCharsets.UTF_8))
                        .collect(Collectors.joining(",")))
                .collect(Collectors.joining(";"));
    }

    private static List<String> allowed(SubjectRules rules) {
        return Objects.requireNonNullElse(rules.allow(), ALL);
    }

    /** The permissions in a value; a malformed one allows nothing. */
    public static Permissions parse(String value) {
        String[] lists = value.split(";", -1);
        if (lists.length != LISTS) {
            return Permissions.NONE;
        }
        try {
            return Permissions.of(new PermissionOptions(
                    new SubjectRules(entriesOf(lists[0]), entriesOf(lists[1])),
                    new SubjectRules(entriesOf(lists[2]), entriesOf(lists[3])),
                    null));
        } catch (IllegalArgumentException malformed) {
            return Permissions.NONE;
        }
    }

    private static List<String> entriesOf(String list) {
        return Stream.of(list.split(",", -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> URLDecoder.decode(entry, StandardCharsets.UTF_8))
                .toList();
    }
}
