package dev.natsbroker.broker.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import java.util.List;
import java.util.stream.Stream;

/** What clients send, with the JSON of CONNECT. */
public final class ClientTarget implements FuzzTarget {

    private static final String CONNECT = "CONNECT <";

    @Override
    public Stream<byte[]> seeds() {
        return FuzzTarget.texts(
                "CONNECT {\"verbose\":false,\"user\":\"a\",\"protocol\":1,\"headers\":true,\"x\":[{},1.5,null]}\r\nPING\r\n",
                "SUB a.* q 1\r\nSUB > 2\r\nUNSUB 1 5\r\nPONG\r\n+OK\r\nINFO {}\r\n-ERR 'x'\r\n",
                "PUB a 2\r\nhi\r\nPUB a 2\r\nho\r\nPUB orders.created reply 0\r\n\r\npub\ta  r 1\nx\r\n",
                "HPUB a r 18 20\r\nNATS/1.0\r\nA: b\r\n\r\nhi\r\nHPUB a 0 1\r\nx\r\n");
    }

    @Override
    public boolean accepts(byte[] input) {
        return Reads.sameInAnySplit(input, ClientTarget::decode).stream().allMatch(ClientTarget::isValid);
    }

    private static List<String> decode(List<byte[]> reads) {
        ClientDecoder decoder = new ClientDecoder();
        DecoderState state = new DecoderState();
        RecordedClient client = new RecordedClient().maxPayload(64 << 20);
        reads.forEach(read -> decoder.decode(client, state, read, 0, read.length));
        return client.calls();
    }

    private static boolean isValid(String call) {
        if (call.startsWith(CONNECT)) {
            int length = call.length() - CONNECT.length() - 1;
            return ConnectReader.read(ConnectOptions.DEFAULTS, call.getBytes(ISO_8859_1), CONNECT.length(), length)
                    != null;
        }
        return !call.startsWith("violation") && !call.equals("malformed");
    }
}
