package dev.natsbroker.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole releases, compared object by object with the files in {@code src/test/resources/expected}. */
@Tag("full")
class RenderedObjectsTest {
    private static final Path EXPECTED = Path.of("src/test/resources/expected");
    private static final String VERSION = System.getProperty("natsbroker.helm.version", "");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "defaults.yaml | {}",
                "jetstream.yaml | {config: {jetstream: {enabled: true}}, natsBox: {enabled: false}}",
                "cluster.yaml | {config: {cluster: {enabled: true}}, natsBox: {enabled: false}}"
            })
    void shouldRender(String file, String values) throws IOException {
        // given
        String expected = Files.readString(EXPECTED.resolve(file)).replace("VERSION", VERSION);

        // when
        Release release = Chart.render(values);

        // then
        Release wanted = Release.parse(expected);
        assertThat(release.names()).isEqualTo(wanted.names());
        assertThat(release.objects())
                .allSatisfy((key, object) -> assertThat(object).isEqualTo(wanted.object(key)));
    }

    @Test
    void shouldHaveNothingThatHelmWarnsOf() {
        assertThat(Chart.lint().getMessages()).noneMatch(message -> message.contains("WARNING"));
        assertThat(Chart.lint().isFailed()).isFalse();
    }

    @Test
    void shouldNameTheImageOfThisVersion() {
        // when
        Release release = Chart.render("");

        // then
        assertThat(release.container("nats")).containsEntry("image", "nats-broker:" + VERSION);
    }
}
