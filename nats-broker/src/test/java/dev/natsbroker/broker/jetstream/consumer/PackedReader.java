package dev.natsbroker.broker.jetstream.consumer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.PackSink;
import dev.natsbroker.broker.message.Subscription;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;

/** A client of consumer C that takes packs. Used by the test's thread and the lane in turns. */
final class PackedReader implements PackSink {
    record Delivered(long sequence, String ackSubject) {}

    /** Every byte that has come, by message. */
    final List<String> transcript = new ArrayList<>();

    final List<Delivered> unanswered = new ArrayList<>();

    private final ConsumerFixture fixture;
    private int pulls;

    PackedReader(ConsumerFixture fixture) {
        this.fixture = fixture;
        fixture.lane.subscribe("_READER.*", null, this);
    }

    /** @param fields those of the request, without the one for packs */
    void pull(String fields) {
        fixture.lane.publish(
                "$JS.API.CONSUMER.MSG.NEXT.S.C", "_READER." + ++pulls, "", "{" + fields + ",\"pack_bytes\":4096}");
    }

    /** Acknowledges some unanswered messages with one message. */
    void acknowledge(int from, int to) {
        List<Delivered> some = unanswered.subList(from, to);
        List<Delivered> sorted = some.stream()
                .sorted(Comparator.comparingLong(Delivered::sequence))
                .toList();
        some.clear();
        StringJoiner ranges = new StringJoiner(",", "+ACKS ", "");
        for (int next = 0; next < sorted.size(); ) {
            long first = sorted.get(next).sequence;
            long last = first;
            while (next < sorted.size() && sorted.get(next).sequence <= last + 1) {
                last = sorted.get(next++).sequence;
            }
            ranges.add(first + "-" + last);
        }
        answer(sorted.get(sorted.size() - 1), ranges.toString());
    }

    /** The confirmation is part of the transcript. */
    void answer(Delivered message, String payload) {
        fixture.lane.publish(message.ackSubject, "_READER.confirmed", "", payload);
    }

    @Override
    public int packBytesMax(Message address, Subscription subscription, DeliveryBatch batch) {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        String reply = note(message);
        if (!reply.isEmpty()) {
            unanswered.add(new Delivered(Long.parseLong(reply.split("\\.", -1)[5]), reply));
        }
        return true;
    }

    @Override
    public void deliverPack(Message message, int count, int bodyBytes, Subscription subscription, DeliveryBatch batch) {
        if (count == 1) {
            deliver(message, subscription, batch);
            return;
        }
        note(message);
        ByteBuffer in = ByteBuffer.wrap(message.buffer(), message.bodyOffset() + 9, message.bodyLength() - 9);
        while (in.hasRemaining()) {
            long sequence = in.getLong();
            String numbers = sequence + "." + in.getLong() + "." + in.getLong() + "." + in.getLong();
            unanswered.add(new Delivered(sequence, "$JS.ACK.S.C." + in.getInt() + "." + numbers));
            int length = in.getInt() + in.getInt() + in.getInt();
            in.position(in.position() + length);
        }
    }

    private String note(Message message) {
        byte[] bytes = message.buffer();
        String reply =
                message.hasReply() ? new String(bytes, message.replyOffset(), message.replyLength(), ISO_8859_1) : "";
        transcript.add(new String(bytes, message.subjectOffset(), message.subjectLength(), ISO_8859_1) + " " + reply
                + " " + new String(bytes, message.bodyOffset(), message.bodyLength(), ISO_8859_1));
        return reply;
    }
}
