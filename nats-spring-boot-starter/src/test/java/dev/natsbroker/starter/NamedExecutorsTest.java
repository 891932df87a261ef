package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** A stage without an executor runs in the common pool, where it waits behind the application's own jobs. */
@Tag("full")
class NamedExecutorsTest {
    private static final String STAGES =
            "(then\\w+|runAfter\\w+|\\w+Either|whenComplete|handle|exceptionally\\w*|run|supply|complete)Async|delayedExecutor";

    @Test
    void shouldNameAnExecutorForEachAsynchronousStage() throws IOException {
        List<ClassModel> classes = mainClasses();
        Set<String> violations = new TreeSet<>();

        for (ClassModel type : classes) {
            for (PoolEntry entry : type.constantPool()) {
                // A future of ours calls its own stages only in bridge methods, for the application.
                if (entry instanceof MemberRefEntry call
                        && usesCommonPool(call)
                        && !call.owner().equals(type.thisClass())) {
                    violations.add(type.thisClass().asInternalName() + " calls " + call.name());
                }
            }
        }

        assertThat(classes)
                .extracting(type -> type.thisClass().asInternalName())
                .contains("dev/natsbroker/broker/NatsBroker", "dev/natsbroker/spring/NatsClock");
        assertThat(violations).isEmpty();
    }

    private static boolean usesCommonPool(MemberRefEntry call) {
        String name = call.name().stringValue();
        return name.equals("commonPool")
                || name.equals("parallelStream")
                || (name.matches(STAGES)
                        && call.owner().asInternalName().matches(".*(Future|Stage)")
                        && !call.type().stringValue().contains("/Executor;)"));
    }

    private static List<ClassModel> mainClasses() throws IOException {
        List<ClassModel> classes = new ArrayList<>();
        for (Resource file :
                new PathMatchingResourcePatternResolver().getResources("classpath*:dev/natsbroker/**/*.class")) {
            if (!file.getURL().getPath().matches(".*(/test-classes/|-tests\\.jar).*")) {
                classes.add(ClassFile.of().parse(file.getContentAsByteArray()));
            }
        }
        return classes;
    }
}
