package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.jetstream.cluster.PublishRights;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.SenderInfo;
import java.util.Objects;

/** Looks up what the clients of this server may publish to. Thread-safe. */
final class ClientRights {
    private ClientRights() {}

    /** A leaf node, whose users are unknown here, and a client that has left have no rights. */
    static PublishRights of(MessageSender sender, Clients clients) {
        SenderInfo info = sender.describe();
        ClientConnection client = info.type().equals(SenderInfo.LEAF_NODE) ? null : clients.find(info.id());
        if (client == null || !client.isLoggedIn()) {
            return PublishRights.NONE;
        }
        Permissions permissions = client.permissions();
        if (permissions == null) {
            return PublishRights.ALL;
        }
        SubjectRules rules = permissions.options().publish();
        PublishRights withoutList = permissions.responses() == null ? PublishRights.ALL : PublishRights.NONE;
        return new PublishRights(Objects.requireNonNullElse(rules.allow(), withoutList.allow()), rules.deny());
    }
}
