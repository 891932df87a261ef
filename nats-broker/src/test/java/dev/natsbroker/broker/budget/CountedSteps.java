package dev.natsbroker.broker.budget;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Loads a second copy of this project's classes, which counts its steps: each call of a method, and each pass through a loop. Unlike a time,
 * that does not depend on the machine's load. The steps of libraries are not counted. Thread-safe.
 */
public final class CountedSteps extends ClassLoader {
    private static final Map<String, LongAdder> STEPS = new ConcurrentHashMap<>();

    private final String uncountedPackage;

    private CountedSteps(String uncountedPackage) {
        super(CountedSteps.class.getClassLoader());
        this.uncountedPackage = uncountedPackage;
    }

    /** Creates an instance of the copy of a public class. The steps of its own package are not counted. */
    public static Object copyOf(Class<?> scenario) throws ReflectiveOperationException {
        return new CountedSteps(scenario.getPackageName())
                .loadClass(scenario.getName())
                .getConstructor()
                .newInstance();
    }

    /** The steps that all threads take meanwhile, by class. */
    public static Map<String, Long> during(Runnable action) {
        STEPS.clear();
        action.run();
        Map<String, Long> steps = new TreeMap<>();
        STEPS.forEach((type, count) -> steps.put(type, count.sum()));
        return steps;
    }

    /** Called by the copies. */
    public static void step(String type) {
        STEPS.computeIfAbsent(type, unused -> new LongAdder()).increment();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("dev.natsbroker.") || name.equals(CountedSteps.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = name.startsWith(uncountedPackage) ? file.readAllBytes() : counting(name, file);
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] counting(String name, InputStream file) throws IOException {
        String type = name.substring(name.lastIndexOf('.') + 1);
        ClassWriter copy = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        ClassVisitor counter = new ClassVisitor(Opcodes.ASM9, copy) {
            @Override
            public MethodVisitor visitMethod(
                    int access,
                    String method,
                    String descriptor,
                    @Nullable String signature,
                    String @Nullable [] thrown) {
                return new CountingMethod(super.visitMethod(access, method, descriptor, signature, thrown), type);
            }
        };
        new ClassReader(file).accept(counter, 0);
        return copy.toByteArray();
    }

    private static final class CountingMethod extends MethodVisitor {
        private final Set<Label> passed = new HashSet<>();
        private final String type;

        CountingMethod(MethodVisitor copy, String type) {
            super(Opcodes.ASM9, copy);
            this.type = type;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            count();
        }

        @Override
        public void visitLabel(Label label) {
            passed.add(label);
            super.visitLabel(label);
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            if (passed.contains(target)) {
                count();
            }
            super.visitJumpInsn(opcode, target);
        }

        private void count() {
            visitLdcInsn(type);
            visitMethodInsn(
                    Opcodes.INVOKESTATIC,
                    Type.getInternalName(CountedSteps.class),
                    "step",
                    "(Ljava/lang/String;)V",
                    false);
        }
    }
}
