package dev.natsbroker.broker.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The version of this product, which the build writes into a resource. */
public final class ProductVersion {
    private static final String RESOURCE = "/dev/natsbroker/broker/broker-version.properties";

    private static final String TEXT = read();

    private ProductVersion() {}

    /** This product's name and version, e.g. {@code natsbroker 0.1.0}. */
    public static String text() {
        return TEXT;
    }

    private static String read() {
        try (InputStream in = ProductVersion.class.getResourceAsStream(RESOURCE)) {
            Properties properties = new Properties();
            properties.load(in);
            return "natsbroker " + properties.getProperty("version");
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + RESOURCE, e);
        }
    }
}
