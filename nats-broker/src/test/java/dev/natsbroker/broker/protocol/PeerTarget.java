package dev.natsbroker.broker.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.PackReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What other servers send. The first byte chooses the grammar, and whether a login is due. */
public final class PeerTarget implements FuzzTarget {

    private static final int BEFORE_LOGIN = 4;
    private static final int LINE_MAX = 200;

    @Override
    public Stream<byte[]> seeds() {
        byte[] pack = ByteBuffer.allocate(60)
                .put((byte) 1)
                .putInt(1)
                .putInt(3)
                .putLong(1)
                .putLong(1)
                .putLong(1)
                .putLong(0)
                .putInt(1)
                .putInt(1)
                .putInt(0)
                .putInt(2)
                .put("shi".getBytes(UTF_8))
                .array();
        return FuzzTarget.texts(
                "\4INFO {}\r\nCONNECT {\"name\":\"a\"}\r\nPING\r\nPONG\r\n+OK\r\n-ERR 'x'\r\n",
                "\0RS+ A a.* q 2\r\nRS- A a.* q\r\nLS+ C A b\r\nLS- C A b\r\nLMSG C A b r 0 2\r\nhi\r\n",
                "\0RMSG A a + r q1 q2 2\r\nhi\r\nRMSG A a | q 1\r\nx\r\nRMSG A a | q 1\r\ny\r\n",
                "\1HMSG a $JS.ACK.S.C.1.2.3.4.5@b.c 12 14\r\nNATS/1.0\r\n\r\nhi\r\n",
                "\1RMSG a $JS.ACK.S.C.0.1.1.1.0 60\r\n" + new String(pack, ISO_8859_1) + "\r\n",
                "\2A+ A\r\nA- A\r\nRMSG A a _GR_.abcdef.ghijkl.r 0\r\n\r\n",
                "\3LS+ a q 1\r\nlmsg\ta  r 2\nhi\r\n");
    }

    @Override
    public boolean accepts(byte[] input) {
        return Reads.sameInAnySplit(FuzzTarget.rest(input), reads -> decode(input[0], reads)).stream()
                .noneMatch(call -> call.startsWith("rejected"));
    }

    private static List<String> decode(int mode, List<byte[]> reads) {
        PeerDecoder decoder = new PeerDecoder();
        DecoderState state = new DecoderState();
        RecordedPeer peer = new RecordedPeer(PeerGrammar.values()[mode & 3], (mode & BEFORE_LOGIN) != 0);
        reads.forEach(read -> decoder.decode(peer, state, read, 0, read.length));
        return peer.calls;
    }

    private static final class RecordedPeer implements PeerOperations {

        private final List<String> calls = new ArrayList<>();
        private final PeerGrammar grammar;
        private boolean connectRequired;
        private boolean isDecoding = true;

        RecordedPeer(PeerGrammar grammar, boolean connectRequired) {
            this.grammar = grammar;
            this.connectRequired = connectRequired;
        }

        @Override
        public PeerGrammar grammar() {
            return grammar;
        }

        @Override
        public int maxControlLine() {
            return LINE_MAX;
        }

        @Override
        public int maxPayload() {
            return Integer.MAX_VALUE;
        }

        @Override
        public boolean connectRequired() {
            return connectRequired;
        }

        @Override
        public boolean allowsInfoFirst() {
            return true;
        }

        @Override
        public boolean isDecoding() {
            return isDecoding;
        }

        @Override
        public void onConnect(byte[] bytes, int offset, int length) {
            connectRequired = false;
            calls.add("CONNECT " + FuzzTarget.text(bytes, offset, length));
        }

        @Override
        public void onInfo(byte[] bytes, int offset, int length) {
            calls.add("INFO " + FuzzTarget.text(bytes, offset, length));
        }

        @Override
        public void onError(byte[] bytes, int offset, int length) {
            note("-ERR", FuzzTarget.text(bytes, offset, length));
        }

        @Override
        public void onPing() {
            note("PING");
        }

        @Override
        public void onPong() {
            note("PONG");
        }

        @Override
        public void onInterest(PeerInterest added) {
            note("S+", added.origin(), added.account(), added.subject(), added.queue(), added.members());
        }

        @Override
        public void onInterestEnded(PeerInterest ended) {
            note("S-", ended.origin(), ended.account(), ended.subject(), ended.queue());
        }

        @Override
        public void onAccountInterest(byte[] account, boolean isWanted) {
            note("A", account, isWanted);
        }

        @Override
        public void onMessage(PeerMessage message) {
            note("MSG", message.origin(), message.account(), describe(message.message()));
            for (int i = 0; i < message.queues().count(); i++) {
                note("queue", message.queues().name(i));
            }
        }

        @Override
        public void onPack(PeerMessage pack) {
            PackReader reader = new PackReader();
            boolean isValid = reader.open(pack.message());
            calls.add(isValid ? "pack" : "rejected pack");
            while (isValid && reader.next()) {
                note("packed", describe(reader.single()));
            }
        }

        @Override
        public void onViolation(ProtocolError error) {
            onMalformed(error.name());
        }

        @Override
        public void onMalformed(String problem) {
            calls.add("rejected: " + problem);
            isDecoding = false;
        }

        private void note(@Nullable Object... call) {
            assertThat(connectRequired).as("%s before CONNECT", call[0]).isFalse();
            calls.add(Arrays.deepToString(call));
        }

        /** A size is passed on as it was written, or written anew, so its leading zeros do not count. */
        private static String describe(Message message) {
            return message.subjectText()
                    + ' '
                    + FuzzTarget.text(message.shownBuffer(), message.shownOffset(), message.shownLength())
                    + ' '
                    + FuzzTarget.text(message.tailBuffer(), message.tailOffset(), message.tailLength())
                            .replaceAll("(?<![^ ])0+(?=\\d)", "");
        }
    }
}
