package dev.natsbroker.autoconfigure.aot;

import dev.natsbroker.autoconfigure.ClientFixture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.aot.test.generate.CompilerFiles;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.test.tools.TestCompiler;
import org.springframework.javapoet.ClassName;

/** An application as Spring's AOT processing has generated it, which can be started with other properties. */
record AotBuild(ApplicationContextInitializer<GenericApplicationContext> generated) {

    @SuppressWarnings("unchecked")
    static void of(Class<?> application, String[] properties, Consumer<AotBuild> test) {
        InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
        DefaultGenerationContext generation =
                new DefaultGenerationContext(new NameGenerator(ClassName.get(application)), files);
        ClassName initializer;
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(ClientFixture.properties(properties)).applyTo(context);
            context.register(application);
            initializer = new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
            generation.writeGeneratedContent();
        }
        TestCompiler.forSystem()
                .with(CompilerFiles.from(files))
                .compile(compiled -> test.accept(new AotBuild(
                        compiled.getInstance(ApplicationContextInitializer.class, initializer.toString()))));
    }

    /** The properties come after the generated code, as those of another initializer do. Spring runs its registrars of named connections before. */
    void start(Consumer<GenericApplicationContext> check, String... properties) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            TestPropertyValues.of(Stream.of(properties).filter(each -> each.startsWith("nats.connections.")))
                    .applyTo(context);
            generated.initialize(context);
            TestPropertyValues.of(ClientFixture.properties(properties)).applyTo(context);
            context.refresh();
            check.accept(context);
        }
    }
}
