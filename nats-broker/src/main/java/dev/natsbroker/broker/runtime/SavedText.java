package dev.natsbroker.broker.runtime;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Decodes text files as editors save them: UTF-8, or what their byte order mark says. PowerShell writes UTF-16 by default. The JDK has no
 * charset that reads the marks of both.
 */
public final class SavedText {
    private SavedText() {}

    /** Converts to UTF-8 without a byte order mark. Invalid bytes are left unchanged, so that a parser can report their position. */
    public static byte[] toUtf8(byte[] saved) {
        if (!isUtf16(saved)) {
            return startsWith(saved, 0xEF, 0xBB, 0xBF) ? Arrays.copyOfRange(saved, 3, saved.length) : saved;
        }
        try {
            return StandardCharsets.UTF_16
                    .newDecoder()
                    .decode(ByteBuffer.wrap(saved))
                    .toString()
                    .getBytes(StandardCharsets.UTF_8);
        } catch (CharacterCodingException e) {
            return saved;
        }
    }

    /** Whether these bytes begin with a byte order mark of UTF-16. */
    public static boolean isUtf16(byte[] saved) {
        return startsWith(saved, 0xFF, 0xFE) || startsWith(saved, 0xFE, 0xFF);
    }

    private static boolean startsWith(byte[] saved, int... mark) {
        return saved.length >= mark.length && IntStream.range(0, mark.length).allMatch(i -> saved[i] == (byte) mark[i]);
    }
}
