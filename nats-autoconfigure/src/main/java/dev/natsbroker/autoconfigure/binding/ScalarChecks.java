package dev.natsbroker.autoconfigure.binding;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

/** Rejects values that YAML has changed by parsing them as a number, a boolean or a block scalar, and warns of garbled ones. */
final class ScalarChecks {
    private static final Logger log = LoggerFactory.getLogger(ScalarChecks.class);
    private static final Set<String> CREDENTIALS = Set.of("user", "username", "password", "token");

    /** String properties that accept a duration or a keyword such as {@code true}. */
    private static final Set<String> DURATIONS_AS_TEXT = Set.of("handshakefirst", "syncinterval");

    private static final Pattern OPTION_WITH_TEXT = Pattern.compile(".*(user|name|password|token|prefix).*");

    /** Octal numbers whose value differs from the decimal reading, and base 60 numbers. */
    private static final Pattern OTHER_BASE = Pattern.compile("[-+]?(0[0_]*[1-7]_*[0-7][0-7_]*|.*:.*)");

    /** From 100 up, a number is read as milliseconds, as in Spring Boot, and applications may rely on that. */
    private static final Pattern SECONDS_OR_MILLIS = Pattern.compile("\\+?0*[1-9][0-9]?");

    private ScalarChecks() {}

    static void check(Setting setting, ResolvableType target) {
        boolean isList = Collection.class.isAssignableFrom(target.toClass());
        Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(
                isList ? target.asCollection().getGeneric().toClass() : target.toClass());
        if (type == Duration.class || DURATIONS_AS_TEXT.contains(setting.key())) {
            requireUnit(setting);
        } else if (type == DataSize.class || Number.class.isAssignableFrom(type)) {
            requireDecimal(setting);
        } else if ((type == String.class || type == Path.class) && !isConvertedLater(setting)) {
            requireAsWritten(setting, setting, new HashSet<>());
            rejectAccidentalBlock(setting, isList);
            warnIfGarbled(setting);
        }
    }

    /** Only a warning, because a server without a locale may have lost the same letters. */
    private static void warnIfGarbled(Setting setting) {
        if (setting.text().contains("\uFFFD")) {
            log.warn(
                    "{} has lost its letters beyond ASCII: start the JVM with a UTF-8 locale, such as LC_ALL=C.UTF-8",
                    Names.show(setting.name()));
        }
    }

    /** The client library converts most of its options to numbers and booleans, so {@code yes} is equivalent to {@code true}. */
    private static boolean isConvertedLater(Setting setting) {
        int depth = setting.name().getNumberOfElements();
        boolean isOption = setting.name().getElement(1, Form.UNIFORM).equals("options")
                || (depth > 4 && setting.name().getElement(3, Form.UNIFORM).equals("options"));
        return isOption && !OPTION_WITH_TEXT.matcher(setting.key()).matches();
    }

    private static void requireAsWritten(Setting setting, Setting source, Set<String> followed) {
        if (source.value() instanceof CharSequence) {
            for (String placeholder : source.placeholders()) {
                Setting referenced = followed.add(placeholder) ? source.referenced(placeholder) : null;
                if (referenced != null) {
                    requireAsWritten(setting, referenced, followed);
                }
            }
            return;
        }
        String written = source.written();
        if (written != null && !written.equals(source.value().toString())) {
            String kind = source.value() instanceof Boolean ? "a boolean" : "a number";
            String use = source.name().equals(setting.name()) ? "" : "is used in " + Names.show(setting.name()) + ", ";
            throw source.rejected(use + "is text, but YAML reads it as " + kind
                    + " and so changes it; put it in quotes, as in \"0123\"");
        }
    }

    private static void rejectAccidentalBlock(Setting setting, boolean isList) {
        String value = setting.value().toString();
        if (value.isBlank() && setting.isBlockScalar()) {
            throw setting.rejected("is empty, since YAML reads a bare " + setting.written()
                    + " as the start of a block; put it in quotes: \"" + setting.written() + "\"");
        }
        if (isList && value.matches("(?s).*[^\\s,]\\s+[^\\s,].*") && setting.isBlockScalar()) {
            throw setting.rejected("is a YAML block, whose lines become one entry; write a list: [\"a.>\", \"b.>\"]");
        }
        if (CREDENTIALS.contains(setting.key()) && value.endsWith("\n") && setting.isBlockScalar()) {
            throw setting.rejected("ends with the line break of its YAML block; write it on one line, in quotes");
        }
    }

    private static void requireDecimal(Setting setting) {
        String written = setting.value() instanceof Number ? setting.written() : null;
        if (written != null && OTHER_BASE.matcher(written).matches()) {
            throw setting.rejected("is " + written + ", which YAML reads as " + setting.value()
                    + "; write a decimal number without leading zeros");
        }
    }

    private static void requireUnit(Setting setting) {
        requireDecimal(setting);
        String text = setting.text().strip();
        if (setting.isBelow(Names.BROKER) && SECONDS_OR_MILLIS.matcher(text).matches()) {
            throw setting.rejected("is " + text + ", which means seconds in nats.conf and milliseconds in Spring Boot;"
                    + " write " + text + "s or " + text + "ms");
        }
    }
}
