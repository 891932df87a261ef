package dev.natsbroker.spring.support;

import dev.natsbroker.spring.support.converter.ValueClass;
import java.util.Arrays;
import org.apiguardian.api.API;

/**
 * Expands the {@code {name}} placeholders of a subject.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SubjectTemplate {
    private SubjectTemplate() {}

    /**
     * The subject with its {@code {name}} tokens replaced.
     *
     * @throws IllegalArgumentException if the number of values does not match the placeholders, or a value is not a single token
     */
    public static String expand(String template, Object... variables) {
        if (variables.length == 0 && template.indexOf('{') < 0) {
            return template;
        }
        String[] tokens = template.split("\\.", -1);
        int next = 0;
        for (int i = 0; i < tokens.length; i++) {
            if (isVariable(tokens[i])) {
                tokens[i] = next < variables.length ? token(tokens[i], variables[next], template) : tokens[i];
                next++;
            }
        }
        if (next != variables.length) {
            throw new IllegalArgumentException("Subject '" + template + "' has " + next + " variables, but "
                    + variables.length + " values were given: " + Arrays.toString(variables));
        }
        return String.join(".", tokens);
    }

    /**
     * Checks that a subject is valid for publishing. Servers treat wildcards in a published subject as literal characters, so the message
     * would be stored or forwarded where no subscriber expects it.
     *
     * @throws IllegalArgumentException if it has wildcards
     */
    public static String requireNoWildcards(String subject) {
        int last = subject.length() - 1;
        for (int i = 0; i <= last; i++) {
            char c = subject.charAt(i);
            boolean token = (i == 0 || subject.charAt(i - 1) == '.') && (i == last || subject.charAt(i + 1) == '.');
            if (token && (c == '*' || c == '>')) {
                throw new IllegalArgumentException("Subject '" + subject
                        + "' has wildcards, which only subscriptions can have; publish to one subject");
            }
        }
        return subject;
    }

    private static boolean isVariable(String token) {
        return token.length() > 2 && token.startsWith("{") && token.endsWith("}");
    }

    private static String token(String variable, Object value, String template) {
        String text = ValueClass.textOf(value);
        boolean valid = !text.isEmpty()
                && text.chars().noneMatch(c -> c == '.' || c == '*' || c == '>' || c <= ' ' || c == 127);
        if (!valid) {
            throw new IllegalArgumentException("Value '" + text + "' for " + variable + " in subject '" + template
                    + "' is not one token: it must not be empty, and not contain dots, wildcards or white space");
        }
        return text;
    }
}
