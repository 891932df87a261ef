package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.PeerNetwork;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Sends the packets of the member {@code self}. Thread-safe. */
record Wire(
        PeerNetwork network,
        String topic,
        RaftGroupIdProto group,
        RaftPeerId self,
        Function<RaftPeerId, Stamp> stamps) {

    void send(Packet.Kind kind, RaftPeerId to, int bodyBytes, Consumer<ByteBuffer> body) {
        ByteBuffer packet = Packet.begin(kind, self, to, stamps.apply(to), bodyBytes);
        body.accept(packet);
        network.send(Peers.serverOf(to), topic, packet.array());
    }

    void send(Packet.Kind kind, RaftPeerId to, byte[] body) {
        send(kind, to, body.length, packet -> packet.put(body));
    }

    void askToJoin() {
        network.broadcast(
                topic, Packet.begin(Packet.Kind.JOIN, self, self, Stamp.NONE, 0).array());
    }

    /** The head of a request as Ratis wants it. */
    RaftRpcRequestProto address(RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRaftGroupId(group)
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .build();
    }
}
