package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Converts entries and log positions to and from Ratis's protobuf types, without copying data. */
final class Protos {

    private Protos() {}

    static TermIndexProto of(LogPosition mark) {
        return TermIndexProto.newBuilder()
                .setTerm(mark.term())
                .setIndex(mark.index())
                .build();
    }

    static LogEntryProto of(Entry entry) {
        LogEntryProto.Builder proto =
                LogEntryProto.newBuilder().setTerm(entry.term()).setIndex(entry.index());
        ByteString data = UnsafeByteOperations.unsafeWrap(entry.data());
        if (entry.tag() != Entry.MEMBERS) {
            return proto.setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setCallId(entry.tag())
                            .setLogData(data))
                    .build();
        }
        try {
            return proto.setConfigurationEntry(RaftConfigurationProto.parseFrom(data))
                    .build();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("entry " + entry.index() + " is not a configuration entry", e);
        }
    }

    /** An entry with a non-joint configuration. */
    static Entry membersEntry(LogPosition place, List<RaftPeerId> members) {
        var configuration = RaftConfigurationProto.newBuilder();
        members.forEach(member -> configuration.addPeers(Peers.peerOf(member).getRaftPeerProto()));
        return new Entry(
                place.term(),
                place.index(),
                Entry.MEMBERS,
                ByteBuffer.wrap(configuration.build().toByteArray()));
    }

    /** The id of a write, unique by {@code number}. It is all that Ratis passes on to the log beside the data, so it carries the entry's tag. */
    static long callId(long number, int tag) {
        return number << Integer.SIZE | tag;
    }

    static Entry entryOf(LogEntryProto proto) {
        if (proto.hasConfigurationEntry()) {
            return new Entry(
                    proto.getTerm(),
                    proto.getIndex(),
                    Entry.MEMBERS,
                    ByteBuffer.wrap(proto.getConfigurationEntry().toByteArray()));
        }
        StateMachineLogEntryProto part = proto.getStateMachineLogEntry();
        return new Entry(
                proto.getTerm(), proto.getIndex(), (int) part.getCallId(), Unwrapper.arrayOf(part.getLogData()));
    }

    /** Obtains the array that a {@link ByteString} wraps, which it exposes only to an output that it writes to. */
    private static final class Unwrapper extends ByteOutput {
        private ByteBuffer seen = ByteBuffer.allocate(0);

        static ByteBuffer arrayOf(ByteString bytes) {
            Unwrapper output = new Unwrapper();
            try {
                UnsafeByteOperations.unsafeWriteTo(bytes, output);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return output.seen.remaining() == bytes.size() ? output.seen : ByteBuffer.wrap(bytes.toByteArray());
        }

        @Override
        public void writeLazy(byte[] array, int offset, int length) {
            seen = ByteBuffer.wrap(array, offset, length);
        }

        @Override
        public void writeLazy(ByteBuffer buffer) {}

        @Override
        public void write(byte value) {}

        @Override
        public void write(byte[] array, int offset, int length) {}

        @Override
        public void write(ByteBuffer buffer) {}
    }
}
