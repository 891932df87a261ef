package dev.natsbroker.broker.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.fuzz.FuzzTarget;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;

/** A nats.conf, from its bytes to checked options. Included files and the environment are in memory. */
public final class ConfTarget implements FuzzTarget {

    private static final Map<String, String> ENVIRONMENT = Map.of("PORT", "4222", "LOOP", "$LOOP");

    /** Also each key that has an effect, in its block. */
    @Override
    public Stream<byte[]> seeds() throws IOException {
        Stream<String> files = Stream.of(
                ConfigLoaderFuzzTest.GOOD,
                "include 'other'\nx = (\nfoo\n)\nserver_tags = [$x, \"a\\x41\\n\"] // c\nport $PORT # d\n");
        Stream<String> keys = AcceptedKeysTest.samples().stream()
                .filter(sample -> sample.outcome().equals("changes"))
                .map(sample -> AcceptedKeysTest.fileOf(sample.text()));
        return Stream.concat(files, keys).map(file -> file.getBytes(UTF_8));
    }

    @Override
    public boolean accepts(byte[] input) {
        ConfigLoader loader = new ConfigLoader(
                path -> path.equals("main") ? input : "debug: true".getBytes(UTF_8),
                ENVIRONMENT::get,
                MappingCheck.NONE);
        BrokerOptions options = null;
        try {
            options = loader.load("main", BrokerOptions.defaults()).options();

            options.validate();
        } catch (ConfigException e) {
            assertThat(e.getMessage()).isNotEmpty();
        }
        return options != null;
    }
}
