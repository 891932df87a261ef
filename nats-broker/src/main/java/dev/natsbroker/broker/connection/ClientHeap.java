package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.RetiredSubscriptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import org.jspecify.annotations.Nullable;

/** What one connection holds of the {@link HeapBudget}. Owned by its event loop, except where noted. */
public final class ClientHeap {
    /** Most reads of a busy client end within a small message, which is not worth counting. */
    private static final int STATE_STEP = 2048;

    private static final int CONNECTION_BYTES = 5 << 10;

    /** What TLS adds to a connection, and again WebSocket or MQTT. */
    private static final int LAYER_BYTES = 6 << 10;

    private final ClientConnection connection;
    private final AddressShares addresses;
    private final RetiredSubscriptions retired;
    private final HeapBudget.Share subscriptions;

    /** Apart from the subscriptions, so that a client whose SUB is refused can still publish. */
    private final HeapBudget.Share state;

    /** Where the connection itself is counted; a PROXY header may change its address afterwards. */
    private @Nullable String address;

    private int connectionBytes;

    /** The state of a connection that has not logged in counts for its address, or a stranger could split any amount into small shares. */
    private long loginBytes;

    ClientHeap(ClientConnection connection, Accounts accounts, AddressShares addresses) {
        HeapBudget budget = accounts.heap();
        this.retired = accounts.retired();
        this.addresses = addresses;
        this.connection = connection;
        Runnable close = () -> connection.loop().tryExecute(this::closeConnection);
        this.subscriptions = budget.newConnectionShare(close);
        this.state = budget.newConnectionShare(close);
    }

    /** Counts the connection itself, and closes it if its address has too many. */
    void opened(boolean hasTls) {
        if (connection.isClosing()) {
            return;
        }
        address = connection.ip().intern(); // one copy for all connections of a host
        connectionBytes = CONNECTION_BYTES
                + (hasTls ? LAYER_BYTES : 0)
                + (connection.type() == ConnectionType.STANDARD ? 0 : LAYER_BYTES);
        HeapBudget.Share ofAddress = addresses.add(address, connectionBytes);
        if (!ofAddress.admits(0)) {
            refuse(ofAddress);
        }
    }

    private void refuse(HeapBudget.Share ofAddress) {
        connection.fail(
                ProtocolError.MAX_CONNECTIONS,
                CloseReason.MAX_CONNECTIONS_EXCEEDED,
                RefusalCause.HEAP_LIMIT.of(
                        "connection refused: " + ofAddress.shortage("the connections of its address")));
    }

    /** Any thread. */
    public long held() {
        return subscriptions.held() + state.held();
    }

    /** Whether the client may have subscriptions of {@code bytes} more. */
    public boolean admits(long bytes) {
        return subscriptions.admits(bytes);
    }

    /** Adds a subscription to {@code interest}, and counts it with {@code moreBytes} that its protocol keeps. */
    public void subscribe(Interest interest, Subscription subscription, int moreBytes) {
        interest.add(subscription);
        subscription.heapBytes(interest.heapBytesOf(subscription) + moreBytes);
        subscriptions.add(subscription.heapBytes());
        retired.makeRoom(subscription.heapBytes());
    }

    /** Undoes {@link #subscribe}. */
    public void unsubscribe(Interest interest, Subscription subscription) {
        interest.remove(subscription);
        subscriptions.add(-subscription.heapBytes());
    }

    /** Counts what the protocol keeps between reads, such as the beginning of a message. Only closing the connection can refuse that. */
    public void holdState(long bytes) {
        long counted = bytes / STATE_STEP * STATE_STEP;
        if ((counted == state.held() && loginBytes == 0) || connection.isClosing()) {
            return;
        }
        long ofLogin = connection.isLoggedIn() ? 0 : counted;
        if (ofLogin != loginBytes && !holdForLogin(ofLogin)) {
            return;
        }
        long more = counted - ofLogin - state.held();
        if (more > 0 && !state.admits(more)) {
            closeConnection();
        } else {
            state.add(more);
        }
    }

    /** Returns whether the connection stays open. */
    private boolean holdForLogin(long bytes) {
        if (address == null) {
            return true;
        }
        long more = bytes - loginBytes;
        loginBytes = bytes;
        HeapBudget.Share ofAddress = addresses.add(address, more);
        if (more > 0 && !ofAddress.admits(0)) {
            refuse(ofAddress);
            connection.flush();
        }
        return !connection.isClosing();
    }

    /** The refusal that begins with {@code what}. */
    public Refusal refusal(String what) {
        String why = state.held() >= subscriptions.held()
                ? state.shortage("the unfinished operations of this client")
                : subscriptions.shortage(
                        "the " + connection.session().subscriptionCount() + " subscriptions of this client");
        return RefusalCause.HEAP_LIMIT.of(what + ": " + why);
    }

    /** Clients reconnect after this error, whereas some give up after one that they do not know. */
    private void closeConnection() {
        if (!connection.isClosing()) {
            connection.fail(
                    ProtocolError.MAX_CONNECTIONS, CloseReason.MAX_CONNECTIONS_EXCEEDED, refusal("connection closed"));
            connection.flush();
        }
    }

    /** The connection has closed; its subscriptions are given back as they are removed. */
    void closed() {
        state.set(0);
        if (address != null) {
            addresses.remove(address, connectionBytes + loginBytes);
            address = null;
        }
    }
}
