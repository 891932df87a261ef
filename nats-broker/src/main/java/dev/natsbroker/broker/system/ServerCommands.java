package dev.natsbroker.broker.system;

import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.Unsigned;
import dev.natsbroker.broker.link.LoopBarrier;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.protocol.CloseReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands that operators can send as requests: reloading, and closing a connection. Thread-safe.
 *
 * @param reload as in {@link Administration}
 */
record ServerCommands(BrokerView view, @Nullable Runnable reload) {
    static final List<String> NAMES = List.of("RELOAD", "KICK", "LDM");

    /** The connection that a command targets. */
    private record Target(@Unsigned long cid) {}

    /** Executes the command with this name, or returns null if there is none. */
    @Nullable
    SystemResponse follow(String name, byte[] body) {
        return switch (name) {
            case "RELOAD" -> tryReload();
            case "KICK" -> kick(target(body));
            case "LDM" -> {
                ClientConnection client = view.clients().find(target(body));
                if (client == null) {
                    yield SystemResponse.refused("no such client id");
                }
                yield client.requestDeparture()
                        ? SystemResponse.DONE
                        : SystemResponse.refused(
                                "client does not support Lame Duck Mode or is not ready to receive the notification");
            }
            default -> null;
        };
    }

    private static long target(byte[] body) {
        return GoJson.read(body, Target.class).cid;
    }

    private SystemResponse kick(long id) {
        ClientConnection client = view.clients().find(id);
        ServersView servers = view.servers();
        PeerConnection leafNode = servers == null ? null : servers.statistics().leafNode(id);
        if (client != null) {
            client.requestClose(CloseReason.KICKED);
        } else if (leafNode != null) {
            leafNode.requestClose(CloseReason.KICKED);
        } else {
            return SystemResponse.refused("no such client or leafnode id");
        }
        LoopBarrier.await(view.loops());
        return SystemResponse.DONE;
    }

    private SystemResponse tryReload() {
        if (reload == null) {
            return SystemResponse.refused(
                    "this server was not started with a configuration file that it could read again");
        }
        try {
            reload.run();
            return SystemResponse.DONE;
        } catch (IllegalArgumentException e) {
            return SystemResponse.refused(String.valueOf(e.getMessage()));
        }
    }
}
