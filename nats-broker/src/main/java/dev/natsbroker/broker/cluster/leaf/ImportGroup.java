package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import java.nio.charset.StandardCharsets;

/**
 * The queue group in which the servers of a leaf node cluster announce their service imports to the hub. Each of them has the imports and its own
 * connection, so with plain interest each would get a request and import it. Any hub, nats-server too, sends it to one member of a group.
 *
 * <p>The sources of mappings are announced in it too. The hub cannot choose the queue groups of a subject that is mapped on arrival, so the
 * server that it names chooses them for the cluster.
 */
final class ImportGroup {
    private ImportGroup() {}

    /** The name of the group. It includes the account, because the hub's stream imports can bring one message to several. */
    static byte[] of(String cluster, Account account) {
        return ("$IMPORT." + cluster + "." + account.name()).getBytes(StandardCharsets.UTF_8);
    }
}
