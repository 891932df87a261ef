package dev.natsbroker.spring.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CallPublishesTest {
    private final CallPublishes.Collector collector = new CallPublishes.Collector();

    @Test
    void shouldCollectNothingFromAThreadThatSharesTheScope() throws InterruptedException {
        ScopedValue.Carrier scope = collector.addTo(ScopedValue.where(ScopedValue.newInstance(), "listener"));
        AtomicReference<@Nullable CallPublishes> ofSubtask = new AtomicReference<>();

        Thread.ofPlatform()
                .start(() -> scope.run(() -> ofSubtask.set(CallPublishes.ofThisThread())))
                .join();

        assertThat(ofSubtask.get()).isNull();
        assertThat(collector.isEmpty()).isTrue();
        scope.run(() -> assertThat(CallPublishes.ofThisThread()).isNotNull());
    }
}
