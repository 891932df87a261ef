package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class IncompatibleRatisTest {

    @Test
    void shouldNameTheLibraryBeforeAnyReplicaIsOpened() throws ReflectiveOperationException {
        ClassLoader loader = new WithoutClass("org.apache.ratis.server.impl.FollowerState");
        Constructor<?> consensus = loader.loadClass(RatisConsensus.class.getName())
                .getDeclaredConstructor(loader.loadClass(Host.class.getName()));
        consensus.setAccessible(true);

        assertThatThrownBy(() -> consensus.newInstance((Object) null))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("Apache Ratis", "FollowerState", "use version");
    }

    /** Loads this package again, and does not find one class for it. */
    private static final class WithoutClass extends ClassLoader {
        private final String missing;

        WithoutClass(String missing) {
            super(IncompatibleRatisTest.class.getClassLoader());
            this.missing = missing;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.equals(missing)) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith(Host.class.getPackageName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = Objects.requireNonNull(file).readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
