package dev.natsbroker.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application that has excluded {@code nats-broker-raft}, and with it Apache Ratis. MQTT is hidden too, but for its entry in the list of parts.
 * So is Bouncy Castle: checking the signature of its jar would add a third to the time of a start.
 */
@Tag("full")
class WithoutRaftModuleTest {

    private static final String STANDALONE =
            "listen: \"127.0.0.1:-1\"\nhttp: \"127.0.0.1:-1\"\njetstream { store_dir: '%s' }\n";

    @TempDir
    Path folder;

    /** Loads the broker anew, without those classes. */
    private static final class Excluding extends ClassLoader {

        private static final Pattern EXCLUDED = Pattern.compile(
                "(org\\.apache\\.ratis|org\\.bouncycastle|.*\\.replication\\.(ratis|log)|.*\\.(broker|codec)\\.mqtt)\\.(?!port\\.MqttPart$).*");

        Excluding() {
            super(WithoutRaftModuleTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (EXCLUDED.matcher(name).matches()) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("dev.natsbroker.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : define(name);
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (file == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = file.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    /** Starts a broker with a configuration, and returns the sequence of a message that it has stored. */
    public static final class Application implements ToLongFunction<String> {

        @Override
        public long applyAsLong(String configuration) {
            BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                    .loadText(configuration, BrokerOptions.defaults())
                    .options();
            try (NatsBroker broker = NatsBroker.start(options)) {
                return store(broker.clientUri());
            } catch (IOException | JetStreamApiException | InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        private static long store(URI server) throws IOException, JetStreamApiException, InterruptedException {
            Connection client = Nats.connect(Options.builder()
                    .server(server.toString())
                    .connectionTimeout(Await.LIMIT)
                    .build());
            JetStreamOptions patient =
                    JetStreamOptions.builder().requestTimeout(Await.LIMIT).build();
            try {
                client.jetStreamManagement(patient)
                        .addStream(StreamConfiguration.builder().name("s").build());
                return client.jetStream(patient).publish("s", new byte[1]).getSeqno();
            } finally {
                client.close();
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static ToLongFunction<String> application() throws ReflectiveOperationException {
        return (ToLongFunction<String>) new Excluding()
                .loadClass(Application.class.getName())
                .getConstructor()
                .newInstance();
    }

    @Test
    void shouldRunJetStreamOnASingleServer() throws ReflectiveOperationException {
        assertThat(application().applyAsLong(STANDALONE.formatted(folder))).isEqualTo(1);
    }

    @Test
    void shouldLoadMqttOnlyForItsPort() throws ReflectiveOperationException {
        ToLongFunction<String> application = application();
        String withoutMqtt = STANDALONE.formatted(folder) + "websocket { listen: '127.0.0.1:-1', no_tls: true }";

        assertThat(application.applyAsLong(withoutMqtt)).isEqualTo(1);
    }

    @Test
    void shouldSayWhatAClusterNeeds() throws ReflectiveOperationException {
        ToLongFunction<String> application = application();
        String clustered =
                STANDALONE.formatted(folder) + "server_name: one\ncluster { name: c, listen: \"127.0.0.1:-1\" }";

        assertThatThrownBy(() -> application.applyAsLong(clustered))
                .hasMessageContaining("JetStream in a cluster needs dev.natsbroker:nats-broker-raft");
        assertThat(folder).isEmptyDirectory();
    }
}
