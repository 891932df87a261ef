package dev.natsbroker.broker.runtime;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes text files as editors save them: UTF-8, with or without the Windows byte order mark, or UTF-16, which some editors call Unicode and
 * PowerShell writes by default.
 */
public final class SavedText {
    private static final char MARK = '\uFEFF';
    private static final byte[] UTF_8_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private SavedText() {}

    /** Converts to UTF-8 without a byte order mark. Bytes in neither encoding are left unchanged. */
    public static byte[] toUtf8(byte[] saved) {
        ByteOrder order = utf16Order(saved);
        if (order != null) {
            Charset charset = order == ByteOrder.BIG_ENDIAN ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
            try {
                String text =
                        charset.newDecoder().decode(ByteBuffer.wrap(saved)).toString();
                return text.substring(text.charAt(0) == MARK ? 1 : 0).getBytes(StandardCharsets.UTF_8);
            } catch (CharacterCodingException e) {
                return saved;
            }
        }
        boolean marked = saved.length >= UTF_8_MARK.length
                && Arrays.equals(saved, 0, UTF_8_MARK.length, UTF_8_MARK, 0, UTF_8_MARK.length);
        return marked ? Arrays.copyOfRange(saved, UTF_8_MARK.length, saved.length) : saved;
    }

    /** Whether these bytes are UTF-16. */
    public static boolean isUtf16(byte[] saved) {
        return utf16Order(saved) != null;
    }

    /** Detects the byte order from the byte order mark, or from a zero byte next to the first character, which UTF-8 text never has. */
    private static @Nullable ByteOrder utf16Order(byte[] saved) {
        if (saved.length < 2) {
            return null;
        }
        int first = ByteBuffer.wrap(saved).getChar(0);
        if (first == MARK || first != 0 && first <= 0xFF) {
            return ByteOrder.BIG_ENDIAN;
        }
        return first == Character.reverseBytes(MARK) || first != 0 && (first & 0xFF) == 0
                ? ByteOrder.LITTLE_ENDIAN
                : null;
    }
}
