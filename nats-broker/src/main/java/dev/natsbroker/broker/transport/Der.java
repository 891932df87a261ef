package dev.natsbroker.broker.transport;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An element of DER (X.690), as far as certificates need it: tags of one byte, lengths of up to four. The JDK has no public API for it, and
 * reading PEM and DER with Bouncy Castle 2.73.14 adds a quarter to the processor time of the executable's start with TLS, and two fifths to that
 * of an embedded broker. Without the jar's signature it adds a twentieth to the executable's, but an application gets the signed jar.
 *
 * @param tag the type tag
 * @param content its bytes, for a constructed element those of its parts
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Der(int tag, byte[] content) {
    static final int BOOLEAN = 0x01;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;
    /** {@code [3]}, which holds the extensions of a certificate. */
    static final int CONTEXT_3 = 0xA3;

    private static final int MOST_LENGTH_BYTES = 4;

    /** @throws IllegalArgumentException if the bytes are not one element */
    static Der parse(byte[] bytes) {
        List<Der> elements = parseAll(bytes);
        if (elements.size() != 1) {
            throw new IllegalArgumentException(elements.size() + " elements, expected one");
        }
        return elements.get(0);
    }

    private static List<Der> parseAll(byte[] bytes) {
        List<Der> elements = new ArrayList<>();
        int at = 0;
        while (at < bytes.length) {
            int tag = bytes[at] & 0xFF;
            int start = at + 2;
            int length = at + 1 < bytes.length ? bytes[at + 1] & 0xFF : -1;
            if (length > 0x7F) {
                int count = length & 0x7F;
                length = count > MOST_LENGTH_BYTES || count > bytes.length - start ? -1 : 0;
                for (int i = 0; i < count && length >= 0; i++) {
                    length = length << 8 | bytes[start + i] & 0xFF;
                }
                start += count;
            }
            if (length < 0 || length > bytes.length - start) {
                throw new IllegalArgumentException("the element at " + at + " goes beyond the end");
            }
            elements.add(new Der(tag, Arrays.copyOfRange(bytes, start, start + length)));
            at = start + length;
        }
        return elements;
    }

    static Der of(int tag, List<Der> parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        parts.forEach(part -> content.writeBytes(part.encode()));
        return new Der(tag, content.toByteArray());
    }

    /** The parts of a constructed element, in a list that may be changed. */
    List<Der> parts() {
        return parseAll(content);
    }

    byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream(content.length + 6);
        out.write(tag);
        if (content.length < 0x80) {
            out.write(content.length);
        } else {
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(content.length) + 7) / 8;
            out.write(0x80 | bytes);
            for (int shift = (bytes - 1) * 8; shift >= 0; shift -= 8) {
                out.write(content.length >>> shift);
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }
}
