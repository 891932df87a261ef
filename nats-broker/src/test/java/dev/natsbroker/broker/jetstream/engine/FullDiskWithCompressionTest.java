package dev.natsbroker.broker.jetstream.engine;

import java.util.Base64;
import java.util.Random;

/** The same ways out of a full disk, with segments that are compressed when they are sealed. */
class FullDiskWithCompressionTest extends FullDiskWithBlobsTest {
    private final Random random = new Random(1);

    @Override
    EngineLife.Shape shape() {
        return super.shape().compressingSegments();
    }

    @Override
    String config(String name, String more) {
        return super.config(name, ",\"compression\":\"s2\"" + more);
    }

    /** Nothing in it repeats, so that it fills the disk. */
    @Override
    String payload() {
        byte[] bytes = new byte[750];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
