import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;

/**
 * Extracts the API of released jars: their public types without code, and without what is private or marked as internal.
 * The build compares later versions with it.
 *
 * <p>{@code java -cp spring-core.jar .ci/ApiJar.java released.jar... MODULE/src/api/MODULE-VERSION.jar}
 */
final class ApiJar {
    private static final String INTERNAL = "INTERNAL";

    public static void main(String[] arguments) throws IOException {
        List<String> released = List.of(arguments).subList(0, arguments.length - 1);
        try (OutputStream file = Files.newOutputStream(Path.of(arguments[released.size()]));
                ZipOutputStream api = new ZipOutputStream(file)) {
            for (ClassReader type : usableTypes(released)) {
                ZipEntry copy = new ZipEntry(type.getClassName() + ".class");
                copy.setTime(0);
                api.putNextEntry(copy);
                api.write(withoutCode(type));
            }
        }
    }

    /** The public types that are not internal, and the types that they inherit from. */
    private static Collection<ClassReader> usableTypes(List<String> released) throws IOException {
        Map<String, ClassReader> all = new HashMap<>();
        for (String jar : released) {
            typesIn(jar).forEach(type -> all.put(type.getClassName(), type));
        }
        Map<String, ClassReader> usable = new TreeMap<>();
        for (ClassReader type : all.values()) {
            if ((type.getAccess() & Opcodes.ACC_PUBLIC) != 0 && !isInternal(type.getClassName(), all)) {
                addWithSupertypes(type.getClassName(), all, usable);
            }
        }
        return usable.values();
    }

    private static void addWithSupertypes(String name, Map<String, ClassReader> all, Map<String, ClassReader> usable) {
        ClassReader type = all.get(name);
        if (type != null && usable.put(name, type) == null) {
            addWithSupertypes(type.getSuperName(), all, usable);
            List.of(type.getInterfaces()).forEach(inherited -> addWithSupertypes(inherited, all, usable));
        }
    }

    /** By the type's own {@code @API}, or else by that of the type or the package that encloses it. */
    private static boolean isInternal(String name, Map<String, ClassReader> all) {
        String status = Marks.of(all.get(name)).status;
        if (status != null || name.endsWith("/package-info")) {
            return INTERNAL.equals(status);
        }
        int nested = name.lastIndexOf('$');
        return isInternal(nested < 0 ? name.substring(0, name.lastIndexOf('/')) + "/package-info" : name.substring(0, nested), all);
    }

    private static List<ClassReader> typesIn(String jar) throws IOException {
        List<ClassReader> types = new ArrayList<>();
        try (JarFile file = new JarFile(jar)) {
            for (JarEntry entry : file.stream().filter(e -> e.getName().endsWith(".class")).toList()) {
                try (InputStream bytes = file.getInputStream(entry)) {
                    types.add(new ClassReader(bytes));
                }
            }
        }
        return types;
    }

    private static byte[] withoutCode(ClassReader type) {
        ClassWriter writer = new ClassWriter(0);
        type.accept(new UsableMembers(writer, Marks.of(type).internalMethods), ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return writer.toByteArray();
    }

    /** What {@code @API} says of a type and its methods. */
    private static final class Marks extends ClassVisitor {
        final Set<String> internalMethods = new HashSet<>();
        String status;

        private Marks() {
            super(Opcodes.ASM9);
        }

        static Marks of(ClassReader type) {
            Marks marks = new Marks();
            if (type != null) {
                type.accept(marks, ClassReader.SKIP_CODE);
            }
            return marks;
        }

        @Override
        public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
            return onStatus(descriptor, value -> status = value);
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] exceptions) {
            return new MethodVisitor(Opcodes.ASM9) {
                @Override
                public AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
                    return onStatus(annotation, value -> {
                        if (value.equals(INTERNAL)) {
                            internalMethods.add(name + descriptor);
                        }
                    });
                }
            };
        }

        private static AnnotationVisitor onStatus(String annotation, Consumer<String> action) {
            return !annotation.equals("Lorg/apiguardian/api/API;") ? null : new AnnotationVisitor(Opcodes.ASM9) {
                @Override
                public void visitEnum(String name, String descriptor, String value) {
                    action.accept(value);
                }
            };
        }
    }

    private static final class UsableMembers extends ClassVisitor {
        private final Set<String> internalMethods;

        UsableMembers(ClassVisitor next, Set<String> internalMethods) {
            super(Opcodes.ASM9, next);
            this.internalMethods = internalMethods;
        }

        @Override
        public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
            return usable(access) ? super.visitField(access, name, descriptor, signature, value) : null;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] exceptions) {
            // Without an abstract method here, the comparison would take it for a new one, which breaks implementations.
            boolean isPromised = !internalMethods.contains(name + descriptor) || (access & Opcodes.ACC_ABSTRACT) != 0;
            return usable(access) && isPromised ? super.visitMethod(access, name, descriptor, signature, exceptions) : null;
        }

        private static boolean usable(int access) {
            return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0 && (access & Opcodes.ACC_SYNTHETIC) == 0;
        }
    }
}
