package dev.natsbroker.broker.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** A test that takes a {@code long} seed, and runs for each of {@link Seeds#sweep}. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("sweep")
@ParameterizedTest(name = "seed {0}")
@ArgumentsSource(Sweep.Provider.class)
public @interface Sweep {

    /** How many seeds the full tier runs. */
    int value();

    long first() default 1;

    /** How many further seeds the full tier runs, from {@link Seeds#FIRST_VARIED} on. */
    int varied() default 0;

    /** Prints the seeds, since Maven's summary shows only the number of an invocation. */
    final class Provider extends AnnotationBasedArgumentsProvider<Sweep> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, Sweep sweep) {
            return LongStream.concat(
                            printed(Seeds.sweep(sweep.first(), sweep.value()), context),
                            printed(Seeds.varied(sweep.varied()), context))
                    .mapToObj(Arguments::of);
        }

        private static LongStream printed(LongStream rising, ExtensionContext context) {
            long[] seeds = rising.toArray();
            if (seeds.length > 0) {
                String range = seeds.length == 1 ? "" + seeds[0] : seeds[0] + ".." + seeds[seeds.length - 1];
                System.out.println(context.getRequiredTestClass().getSimpleName() + " -Dtest.seed=" + range);
            }
            return LongStream.of(seeds);
        }
    }
}
