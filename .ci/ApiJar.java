import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;

/**
 * Extracts the API of released jars: their public types without code and without private members. The build compares later versions with it.
 *
 * <p>{@code java -cp spring-core.jar .ci/ApiJar.java released.jar... MODULE/src/api/MODULE-VERSION.jar}
 */
final class ApiJar {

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

    /** The public types, and the types that they inherit from. */
    private static List<ClassReader> usableTypes(List<String> released) throws IOException {
        List<ClassReader> types = new ArrayList<>();
        for (String jar : released) {
            types.addAll(typesIn(jar));
        }
        Set<String> inherited = new HashSet<>();
        for (ClassReader type : types) {
            inherited.add(type.getSuperName());
            inherited.addAll(List.of(type.getInterfaces()));
        }
        types.removeIf(type -> (type.getAccess() & Opcodes.ACC_PUBLIC) == 0 && !inherited.contains(type.getClassName()));
        types.sort(Comparator.comparing(ClassReader::getClassName));
        return types;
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
        type.accept(new UsableMembers(writer), ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return writer.toByteArray();
    }

    private static final class UsableMembers extends ClassVisitor {

        UsableMembers(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
            return usable(access) ? super.visitField(access, name, descriptor, signature, value) : null;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] exceptions) {
            return usable(access) ? super.visitMethod(access, name, descriptor, signature, exceptions) : null;
        }

        private static boolean usable(int access) {
            return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0 && (access & Opcodes.ACC_SYNTHETIC) == 0;
        }
    }
}
