package dev.natsbroker.broker.jetstream.engine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.ModelSamples;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The reader without reflection agrees with the general one. */
class UsualDefinitionsTest {

    private static final Instant CREATED = Instant.ofEpochSecond(1, 2);

    @Test
    void shouldReadEveryPlainMemberOfAStream() {
        String json = ModelSamples.FULL_STREAM.replaceFirst("\"consumer_limits\":\\{.*?}", "\"consumer_limits\":{}");
        StreamConfig config = ModelSamples.stream(json).toBuilder()
                .placement(null)
                .mirror(null)
                .sources(List.of())
                .subjectTransform(null)
                .republish(null)
                .build();
        StreamDefinition definition = new StreamDefinition("A", CREATED, config, "");

        assertThat(UsualDefinitions.stream(definition.toBytes())).isEqualTo(definition);
    }

    @Test
    void shouldReadEveryPlainMemberOfAConsumer() {
        var definition = new ConsumerDefinition("C", CREATED, ModelSamples.consumer(ModelSamples.FULL_CONSUMER));

        assertThat(UsualDefinitions.consumer(definition.toBytes())).isEqualTo(definition);
    }

    /** Each alone, because a sample in which all are true would not show two that are mixed up. */
    @Test
    void shouldSetTheFlagThatIsNamed() {
        Pattern.compile("\"(\\w+)\":(true|false)")
                .matcher(ModelSamples.FULL_STREAM.replaceFirst("\"republish\":\\{.*?}", ""))
                .results()
                .forEach(flag -> {
                    var definition = new StreamDefinition(
                            "A", CREATED, ModelSamples.stream("{\"" + flag.group(1) + "\":true}"), "");
                    assertThat(UsualDefinitions.stream(definition.toBytes())).isEqualTo(definition);
                });
        Pattern.compile("\"\\w+\":true")
                .matcher(ModelSamples.FULL_CONSUMER)
                .results()
                .forEach(flag -> {
                    var definition =
                            new ConsumerDefinition("C", CREATED, ModelSamples.consumer('{' + flag.group() + '}'));
                    assertThat(UsualDefinitions.consumer(definition.toBytes())).isEqualTo(definition);
                });
    }

    @Test
    void shouldLeaveTheRestToTheGeneralReader() {
        StreamConfig nested = ModelSamples.stream(ModelSamples.FULL_STREAM);
        for (StreamDefinition definition : List.of(
                new StreamDefinition("A", CREATED, nested, ""),
                new StreamDefinition("A", CREATED, StreamConfig.builder().build(), "assigned"))) {
            assertThat(UsualDefinitions.stream(definition.toBytes())).isNull();
            assertThat(StreamDefinition.fromBytes(definition.toBytes())).isEqualTo(definition);
        }
    }
}
