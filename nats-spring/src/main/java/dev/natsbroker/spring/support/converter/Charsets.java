package dev.natsbroker.spring.support.converter;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Converts text between UTF-8, in which the converters work, and the charset that a content type names.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Charsets {
    /** Spring's parser would also refuse a content type for faults in its other parts. */
    private static final Pattern PARAMETER = Pattern.compile(";\\s*+([^=;\\s]++)\\s*+=\\s*+(?:\"([^\"]*+)\"|([^;]*+))");

    private Charsets() {}

    /** Whether a content type names a charset other than UTF-8, which may be unknown. */
    public static boolean namesOther(@Nullable String contentType) {
        return otherIn(contentType) != null;
    }

    private static @Nullable String otherIn(@Nullable String contentType) {
        if (contentType == null || contentType.indexOf(';') < 0) {
            return null;
        }
        Matcher parameter = PARAMETER.matcher(contentType);
        while (parameter.find()) {
            if (parameter.group(1).equalsIgnoreCase("charset")) {
                String name = (parameter.group(2) == null ? parameter.group(3) : parameter.group(2))
                        .replace("'", "")
                        .strip();
                return name.isEmpty() || name.equalsIgnoreCase("UTF-8") || name.equalsIgnoreCase("UTF8") ? null : name;
            }
        }
        return null;
    }

    /** @throws PayloadConversionException if the charset is unknown, or the payload is not valid in it */
    static byte[] toUtf8(Payload payload) {
        if (payload.contentType() != null) {
            return toUtf8(payload.bytes(), payload.contentType());
        }
        // The data of a structured event comes with the event's headers.
        String inAnyCase = MediaTypes.in(payload.headers());
        return MediaTypes.isCloudEvent(inAnyCase) ? payload.bytes() : toUtf8(payload.bytes(), inAnyCase);
    }

    static byte[] toUtf8(byte[] bytes, @Nullable String contentType) {
        String name = otherIn(contentType);
        if (name == null) {
            return bytes;
        }
        try {
            return charset(name)
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .getBytes(UTF_8);
        } catch (CharacterCodingException e) {
            throw new PayloadConversionException(
                    "Payload of " + bytes.length + " bytes is no text in the charset '" + name + "' that its content"
                            + " type names; the sender must name the charset that it writes, or none for UTF-8",
                    e);
        }
    }

    /** @throws PayloadConversionException if the charset is unknown, or lacks a character of the text */
    static byte[] fromUtf8(byte[] utf8, @Nullable String contentType) {
        String name = otherIn(contentType);
        if (name == null) {
            return utf8;
        }
        try {
            ByteBuffer encoded = charset(name).newEncoder().encode(CharBuffer.wrap(new String(utf8, UTF_8)));
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (CharacterCodingException | UnsupportedOperationException e) {
            throw new PayloadConversionException(
                    "The text cannot be written in the charset '" + name + "' that its content type names, which"
                            + " lacks some of its characters; name UTF-8, or no charset",
                    e);
        }
    }

    private static Charset charset(String name) {
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw new PayloadConversionException(
                    "The content type names the unknown charset '" + name + "'; name one that Java supports, such as"
                            + " UTF-8 or ISO-8859-1, or use byte[] for the payload",
                    e);
        }
    }
}
