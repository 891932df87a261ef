package dev.natsbroker.broker.runtime;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A class whose tests have one seed each, from {@link Seeds#or}. It runs once, or once for each seed of {@code -Dtest.seed}, which its
 * {@link Sweep}s then take too.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ClassTemplate
@ExtendWith(Seeded.Provider.class)
public @interface Seeded {

    /** Prints each seed, since Maven's summary shows only the number of an invocation. */
    final class Provider implements ClassTemplateInvocationContextProvider {
        @Override
        public boolean supportsClassTemplate(ExtensionContext context) {
            return true;
        }

        @Override
        public Stream<ClassTemplateInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
            String wanted = System.getProperty(Seeds.PROPERTY);
            return wanted == null
                    ? Stream.of(new ClassTemplateInvocationContext() {})
                    : Seeds.parse(wanted).mapToObj(seed -> new OneSeed(seed, wanted));
        }

        /** Narrows the property to one seed while the class runs, which is one at a time in a JVM. */
        private record OneSeed(long seed, String wanted)
                implements ClassTemplateInvocationContext,
                        BeforeClassTemplateInvocationCallback,
                        AfterClassTemplateInvocationCallback {

            @Override
            public String getDisplayName(int index) {
                return "seed " + seed;
            }

            @Override
            public List<Extension> getAdditionalExtensions() {
                return List.of(this);
            }

            @Override
            public void beforeClassTemplateInvocation(ExtensionContext context) {
                System.out.println(context.getRequiredTestClass().getSimpleName() + " -Dtest.seed=" + seed);
                System.setProperty(Seeds.PROPERTY, Long.toString(seed));
            }

            @Override
            public void afterClassTemplateInvocation(ExtensionContext context) {
                System.setProperty(Seeds.PROPERTY, wanted);
            }
        }
    }
}
