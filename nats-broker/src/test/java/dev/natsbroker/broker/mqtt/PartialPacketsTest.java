package dev.natsbroker.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.PartialPackets.PacketHolder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartialPacketsTest {

    private final PartialPackets packets = new PartialPackets(100);
    private final List<String> displaced = new ArrayList<>();
    private final PacketHolder first = holder("first");
    private final PacketHolder second = holder("second");

    @Test
    void shouldDisplaceThePacketThatBeganFirstEvenIfItStillGrows() {
        packets.hold(first, 10);
        packets.hold(second, 50);
        packets.hold(first, 50);
        assertThat(displaced).isEmpty();

        packets.hold(holder("third"), 50);

        assertThat(displaced).containsExactly("first");
    }

    @Test
    void shouldCountTheNextPacketOfAHolderAsNewAndLetOneExceedTheLimit() {
        packets.hold(first, 50);
        packets.hold(second, 50);
        packets.release(first);

        packets.hold(first, 500);

        assertThat(displaced).containsExactly("second");
    }

    @Test
    void shouldSpareADisplacedHolderWhosePacketIsCompleteBeforeItIsClosed() {
        packets.hold(first, 60);
        packets.hold(second, 60);
        packets.hold(first, 70);
        assertThat(packets.isDisplaced(first)).isTrue();
        assertThat(packets.isDisplaced(second)).isFalse();

        packets.release(first);
        packets.hold(first, 40);

        assertThat(packets.isDisplaced(first)).isFalse();
        assertThat(displaced).containsExactly("first");
    }

    private PacketHolder holder(String name) {
        return () -> displaced.add(name);
    }
}
