package dev.natsbroker.app.migrate;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The same migrations with nats-server as the old system. */
@Tag("full")
@Tag("reference")
@EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
class ReferenceMigrationTest extends MigrationTest {

    @Override
    TestSystem startOld(Path store) throws Exception {
        return TestSystem.reference(System.getProperty("test.nats-server"), store);
    }
}
