package dev.natsbroker.broker.jetstream.stream.message;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.message.HeaderGuard;
import java.util.List;
import java.util.stream.Stream;

/** A block of headers, as a stream reads it and as a guard copies it. */
public final class HeadersTarget implements FuzzTarget {

    private static final HeaderGuard GUARD =
            HeaderGuard.ofMentions("Nats-Request-Info").and("Nats-Msg-Id").andPrefixes("Nats-Expected-");

    @Override
    public Stream<byte[]> seeds() {
        return FuzzTarget.texts(
                "NATS/1.0\r\nNats-Msg-Id: a\r\nNats-Expected-Last-Sequence: 12\r\nNats-TTL: 1h\r\n\r\n",
                "NATS/1.0 503 None\r\nNats-Rollup: sub\r\n nats-msg-id : b\r\nA: b\nNats-Request-Info: {}\r\n\r\n");
    }

    @Override
    public boolean accepts(byte[] input) {
        byte[] copy = new byte[GUARD.linesLength(input, 0, input.length)];
        assertThat(GUARD.copyLines(input, 0, input.length, copy, 0)).isEqualTo(copy.length);
        assertThat(GUARD.isClaimedIn(copy, 0, copy.length))
                .as("a guarded header in the copy")
                .isFalse();

        List<String> values = values(input, 0, input.length);
        assertThat(values(FuzzTarget.join(input, input, input), input.length, input.length))
                .as("between other bytes")
                .isEqualTo(values);
        return !values.isEmpty();
    }

    private static List<String> values(byte[] bytes, int offset, int length) {
        PublishHeaders headers = new PublishHeaders();
        headers.scan(bytes, offset, length);
        return Stream.of(PublishHeader.values())
                .filter(headers::has)
                .map(header -> header + " " + headers.text(header) + " " + headers.number(header))
                .toList();
    }
}
