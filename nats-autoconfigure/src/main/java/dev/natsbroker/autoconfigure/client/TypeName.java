package dev.natsbroker.autoconfigure.client;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** Parses type names in Java syntax, including generic types such as {@code java.util.List<org.example.Price>}. */
final class TypeName {
    private TypeName() {}

    /**
     * Resolves a type name.
     *
     * @throws IllegalArgumentException if a class does not exist, or the brackets are unbalanced
     */
    static Type parse(String name) {
        return resolve(name.trim()).getType();
    }

    private static ResolvableType resolve(String name) {
        int open = name.indexOf('<');
        if (open < 0) {
            return ResolvableType.forClass(ClassUtils.resolveClassName(name, ClassUtils.getDefaultClassLoader()));
        }
        if (!name.endsWith(">")) {
            throw new IllegalArgumentException("'" + name + "' does not end with >");
        }
        Class<?> raw = ClassUtils.resolveClassName(name.substring(0, open).trim(), ClassUtils.getDefaultClassLoader());
        ResolvableType[] arguments = arguments(name.substring(open + 1, name.length() - 1)).stream()
                .map(TypeName::resolve)
                .toArray(ResolvableType[]::new);
        return ResolvableType.forClassWithGenerics(raw, arguments);
    }

    /** Splits at the commas that are not inside angle brackets. */
    private static List<String> arguments(String text) {
        List<String> arguments = new ArrayList<>();
        int depth = 0;
        int begin = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            depth += c == '<' ? 1 : c == '>' ? -1 : 0;
            if (c == ',' && depth == 0) {
                arguments.add(text.substring(begin, i).trim());
                begin = i + 1;
            }
        }
        arguments.add(text.substring(begin).trim());
        return arguments;
    }
}
