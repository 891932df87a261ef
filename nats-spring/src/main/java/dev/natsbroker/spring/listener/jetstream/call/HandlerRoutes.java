package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.PayloadClasses;
import dev.natsbroker.spring.support.SubjectOverlap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/**
 * Puts the conditions of handler methods in the order in which they are tried. The order of declaration cannot decide, since reflection does not
 * keep it.
 */
final class HandlerRoutes {

    static final SubjectPattern ANY_SUBJECT = SubjectPattern.parse(">");

    /** A subject and a type of a method; the type is null for any. */
    record ByName(
            HandlerMethod target,
            SubjectPattern subject,
            @Nullable String type) {

        boolean takes(String actualSubject, @Nullable String actualType) {
            return (type == null || type.equals(actualType)) && subject.matches(actualSubject);
        }

        private boolean competesWith(ByName other) {
            return target != other.target
                    && Objects.equals(type, other.type)
                    && SubjectOverlap.any(subject.subject(), List.of(other.subject.subject()));
        }

        @Override
        public String toString() {
            return target + " ('" + subject + "'" + (type == null ? "" : ", type '" + type + "'") + ")";
        }
    }

    /** The class of a method's payload. */
    record ByClass(HandlerMethod target, Class<?> payload) {
        String name() {
            return PayloadClasses.nameOf(payload);
        }
    }

    private HandlerRoutes() {}

    /**
     * Those with a type first, and narrower subjects before wider ones.
     *
     * @throws IllegalArgumentException if two methods have an equal claim to a message
     */
    static List<ByName> byName(List<HandlerMethod> methods) {
        List<ByName> routes = new ArrayList<>();
        for (HandlerMethod method : methods) {
            List<SubjectPattern> subjects = method.subjects().isEmpty() ? List.of(ANY_SUBJECT) : method.subjects();
            if (method.types().isEmpty()) {
                method.subjects().forEach(subject -> routes.add(new ByName(method, subject, null)));
            }
            for (String type : method.types()) {
                subjects.forEach(subject -> routes.add(new ByName(method, subject, type)));
            }
        }
        routes.forEach(route -> routes.forEach(other -> requireOneWinner(route, other)));
        Comparator<ByName> narrowerFirst = Comparator.comparingLong(route -> -routes.stream()
                .filter(other -> other.subject.covers(route.subject))
                .count());
        return routes.stream()
                .sorted(Comparator.comparing((ByName route) -> route.type == null)
                        .thenComparing(narrowerFirst))
                .toList();
    }

    private static void requireOneWinner(ByName a, ByName b) {
        if (a.competesWith(b) && a.subject.covers(b.subject) == b.subject.covers(a.subject)) {
            throw new IllegalArgumentException("A message can be for both " + a + " and " + b
                    + "; give them different types, or subjects that are disjoint or of which one includes the other");
        }
    }

    /**
     * Subclasses first, and otherwise by name.
     *
     * @throws IllegalArgumentException if two methods take the same class
     */
    static List<ByClass> byClass(List<HandlerMethod> methods) {
        List<ByClass> routes = new ArrayList<>();
        for (HandlerMethod method :
                methods.stream().filter(HandlerMethod::isChosenByClass).toList()) {
            Class<?> payload = ResolvableType.forType(
                            method.method().signature().payload())
                    .toClass();
            routes.stream().filter(other -> other.payload == payload).findAny().ifPresent(other -> {
                throw new IllegalArgumentException("Both " + other.target + " and " + method + " take "
                        + payload.getName() + "; give one of them subjects or types");
            });
            routes.add(new ByClass(method, payload));
        }
        Comparator<ByClass> subclassFirst = Comparator.comparingLong(route -> -routes.stream()
                .filter(other -> other.payload.isAssignableFrom(route.payload))
                .count());
        return routes.stream()
                .sorted(subclassFirst.thenComparing(route -> route.payload.getName()))
                .toList();
    }
}
