package dev.natsbroker.spring.listener.method;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.AnnotatedWildcardType;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/** Finds the annotations that ask for validation, on a parameter or anywhere in its type. Needs no Bean Validation on the class path. */
final class ValidAnnotations {
    private ValidAnnotations() {}

    /** The groups of {@code @Valid} or {@code @Validated}; null if there is neither. */
    static Object @Nullable [] groupsOf(MethodParameter parameter) {
        return of(parameter)
                .map(ValidationAnnotationUtils::determineValidationHints)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Whether there is a constraint such as {@code @NotBlank}. */
    static boolean hasConstraint(MethodParameter parameter) {
        return of(parameter)
                .flatMap(annotation -> Stream.of(annotation.annotationType().getAnnotations()))
                .anyMatch(meta -> meta.annotationType().getName().equals("jakarta.validation.Constraint"));
    }

    private static Stream<Annotation> of(MethodParameter parameter) {
        return Stream.concat(
                Stream.of(parameter.getParameterAnnotations()),
                in(parameter.getParameter().getAnnotatedType()));
    }

    private static Stream<Annotation> in(AnnotatedType type) {
        AnnotatedType[] nested = {};
        if (type instanceof AnnotatedParameterizedType generic) {
            nested = generic.getAnnotatedActualTypeArguments();
        } else if (type instanceof AnnotatedWildcardType wildcard) {
            nested = wildcard.getAnnotatedUpperBounds();
        } else if (type instanceof AnnotatedArrayType array) {
            nested = new AnnotatedType[] {array.getAnnotatedGenericComponentType()};
        }
        return Stream.concat(Stream.of(type.getAnnotations()), Stream.of(nested).flatMap(ValidAnnotations::in));
    }
}
