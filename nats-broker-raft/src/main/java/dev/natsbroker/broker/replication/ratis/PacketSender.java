package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.PeerNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Sends the packets of the member {@code self}. Thread-safe. */
record PacketSender(
        PeerNetwork network,
        String topic,
        RaftGroupIdProto group,
        RaftPeerId self,
        Function<RaftPeerId, GenerationStamp> stamps) {

    /** @param body not copied, so it must not be changed */
    void send(Packet.Kind kind, RaftPeerId to, List<ByteBuffer> body) {
        List<ByteBuffer> parts = new ArrayList<>(1 + body.size());
        parts.add(ByteBuffer.wrap(Packet.head(kind, self, to, stamps.apply(to))));
        parts.addAll(body);
        network.send(Peers.serverOf(to), topic, parts);
    }

    void send(Packet.Kind kind, RaftPeerId to, byte[] body) {
        send(kind, to, List.of(ByteBuffer.wrap(body)));
    }

    void askToJoin() {
        network.broadcast(topic, Packet.head(Packet.Kind.JOIN, self, self, GenerationStamp.NONE));
    }

    /** The request header that Ratis expects. */
    RaftRpcRequestProto address(RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRaftGroupId(group)
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .build();
    }
}
