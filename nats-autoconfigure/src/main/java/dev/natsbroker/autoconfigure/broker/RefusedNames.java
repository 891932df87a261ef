package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.binding.WrittenProperty;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.TextResourceOrigin;

/** The errors about a name. They show neither its value, nor what may be a value that has become a part of the name. */
final class RefusedNames {
    /** Some languages, and emoji, need the two joiners, so the key of a map may have them. */
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\p{Z}\\p{Cc}\\p{Cf}&&[^ \\u200C\\u200D]]|[\\u200C\\u200D](?![^\\[]*])");

    private RefusedNames() {}

    /** @throws IllegalArgumentException if the name has a character that cannot be told from a space or from nothing */
    static void requireVisible(WrittenProperty property) {
        Matcher invisible = INVISIBLE.matcher(property.name());
        if (invisible.find()) {
            int character = property.name().codePointAt(invisible.start());
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "the key %s has the invisible character U+%04X (%s); type the key and its indentation again",
                    show(property),
                    character,
                    String.valueOf(Character.getName(character)).toLowerCase(Locale.ROOT)));
        }
    }

    /** @param prefix the number of elements at the start of the name that stand for {@code nats.broker} */
    static IllegalArgumentException unknown(WrittenProperty property, int prefix) {
        List<String> written = KnownProperties.elementsOf(
                ConfigurationPropertyName.adapt(property.printableName(), property.isVariable() ? '_' : '.'), prefix);
        String nearest = KnownProperties.ALL.nearest(written);
        if (property.isVariable()) {
            nearest = nearest.replaceAll("[-\\]]", "").replaceAll("[.\\[]", "_").toUpperCase(Locale.ROOT);
        }
        String ofAccounts = property.isWithin(NatsBrokerProperties.PREFIX + ".accounts")
                ? ". The name of an account needs brackets if it has a dot (\"[a.b]\": in YAML), and cannot have an"
                        + " underscore in an environment variable"
                : "";
        return new IllegalArgumentException(show(property)
                + " is not a known property; correct or remove it. The nearest is " + nearest + ofAccounts);
    }

    /** YAML reads {@code {password: ab,cd}} as two keys, of which the second has no value. */
    private static String show(WrittenProperty property) {
        String name = property.printableName();
        if (!(OriginLookup.getOrigin(property.source(), property.name()) instanceof TextResourceOrigin origin)) {
            return name + " (" + property.source().getName() + ")";
        }
        boolean hasNoValue = "".equals(property.source().getProperty(property.name()));
        return (hasNoValue && name.equals(property.name()) ? name.replaceFirst("\\.[^.]*$", "...") : name) + " ("
                + origin + ")";
    }
}
