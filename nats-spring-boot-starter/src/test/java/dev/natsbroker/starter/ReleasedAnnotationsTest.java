package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.util.ObjectUtils;

/** The default of an attribute is read when a program runs, so another one changes that program. japicmp does not compare them. */
class ReleasedAnnotationsTest {

    static List<Path> releasedJars() throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String module : List.of("nats-spring", "nats-broker-test")) {
            try (Stream<Path> files = Files.list(Path.of("..", module, "src/api"))) {
                files.sorted().forEach(jars::add);
            }
        }
        return jars;
    }

    @ParameterizedTest
    @MethodSource("releasedJars")
    void shouldKeepTheDefaultsOfReleasedAttributes(Path releasedJar) throws IOException {
        // given
        List<String> released = new ArrayList<>();
        List<String> current = new ArrayList<>();

        // when
        try (JarFile jar = new JarFile(releasedJar.toFile())) {
            for (JarEntry entry : jar.stream()
                    .filter(each -> each.getName().endsWith(".class"))
                    .toList()) {
                ClassReader type = read(jar.getInputStream(entry));
                if ((type.getAccess() & Opcodes.ACC_ANNOTATION) != 0) {
                    released.addAll(defaultsOf(type));
                    current.addAll(defaultsOf(read(getClass().getResourceAsStream('/' + entry.getName()))));
                }
            }
        }

        // then
        assertThat(released).isNotEmpty();
        assertThat(current).containsAll(released);
    }

    private static ClassReader read(@Nullable InputStream classFile) throws IOException {
        try (InputStream in = Objects.requireNonNull(classFile, "a released annotation is missing")) {
            return new ClassReader(in);
        }
    }

    private static List<String> defaultsOf(ClassReader annotation) {
        List<String> defaults = new ArrayList<>();
        annotation.accept(
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        return new MethodVisitor(api) {
                            @Override
                            public AnnotationVisitor visitAnnotationDefault() {
                                return new Value(values ->
                                        defaults.add(annotation.getClassName() + '.' + name + " = " + values));
                            }
                        };
                    }
                },
                ClassReader.SKIP_CODE);
        return defaults;
    }

    /** Collects the parts of a value: one, or those of an array or an annotation. */
    private static final class Value extends AnnotationVisitor {
        private final List<String> parts = new ArrayList<>();
        private final Consumer<List<String>> whenComplete;

        Value(Consumer<List<String>> whenComplete) {
            super(SpringAsmInfo.ASM_VERSION);
            this.whenComplete = whenComplete;
        }

        @Override
        public void visit(@Nullable String name, Object value) {
            parts.add(ObjectUtils.nullSafeToString(value));
        }

        @Override
        public void visitEnum(@Nullable String name, String descriptor, String constant) {
            parts.add(constant);
        }

        @Override
        public AnnotationVisitor visitArray(@Nullable String name) {
            return new Value(elements -> parts.add(elements.toString()));
        }

        @Override
        public AnnotationVisitor visitAnnotation(@Nullable String name, String descriptor) {
            return visitArray(name);
        }

        @Override
        public void visitEnd() {
            whenComplete.accept(parts);
        }
    }
}
