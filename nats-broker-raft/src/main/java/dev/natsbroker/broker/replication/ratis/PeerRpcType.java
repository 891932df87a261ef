package dev.natsbroker.broker.replication.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;

/** The transport over the peer network. Public only because Ratis instantiates it by class name. */
public final class PeerRpcType implements RpcType {
    private static final String FACTORY = "factory";

    /** For Ratis. */
    public PeerRpcType() {}

    static Parameters parametersOf(PeerRpc rpc) {
        Parameters parameters = new Parameters();
        parameters.put(FACTORY, rpc, PeerRpc.class);
        return parameters;
    }

    @Override
    public String name() {
        return PeerRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return parameters.getNonNull(FACTORY, PeerRpc.class);
    }
}
