package dev.natsbroker.spring.listener.method;

import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.Optional;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;

/** A parameter as its resolver is to see it: with its name and annotations, but with the type of its elements, or its Kotlin type. */
final class DeclaredParameter extends MethodParameter {
    private final MethodParameter original;
    private final Type type;
    private final Class<?> rawType;
    private final boolean optional;

    DeclaredParameter(MethodParameter original, Type type, boolean optional) {
        super(original);
        this.original = original;
        this.type = type;
        this.rawType = ResolvableType.forType(type).toClass();
        this.optional = optional || rawType == Optional.class;
    }

    @Override
    public Class<?> getParameterType() {
        return rawType;
    }

    @Override
    public Type getGenericParameterType() {
        return type;
    }

    @Override
    public boolean isOptional() {
        return optional;
    }

    @Override
    public Annotation[] getParameterAnnotations() {
        return original.getParameterAnnotations();
    }

    @Override
    public Class<?> getContainingClass() {
        return original.getContainingClass();
    }

    @Override
    public DeclaredParameter clone() {
        return new DeclaredParameter(this, type, optional);
    }
}
