package dev.natsbroker.test.autoconfigure;

import org.springframework.boot.test.autoconfigure.TestSliceTestContextBootstrapper;

/** Bootstraps the test context for {@link NatsTest}. */
final class NatsTestContextBootstrapper extends TestSliceTestContextBootstrapper<NatsTest> {}
