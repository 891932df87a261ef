package dev.natsbroker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated("changes options of the JVM")
class ShrinkingCollectionTest {
    private final HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);

    @ParameterizedTest
    @CsvSource({"60, 80", "10, 20"})
    void shouldLeaveTheRatiosAsItHasFoundThem(String least, String most) {
        List<String> usual = ratios();
        try {
            setRatios(List.of(least, most));

            new ShrinkingCollection().run();

            assertThat(ratios()).containsExactly(least, most);
        } finally {
            setRatios(usual);
        }
    }

    private List<String> ratios() {
        return List.of(
                jvm.getVMOption("MinHeapFreeRatio").getValue(),
                jvm.getVMOption("MaxHeapFreeRatio").getValue());
    }

    private void setRatios(List<String> ratios) {
        jvm.setVMOption("MinHeapFreeRatio", "0");
        jvm.setVMOption("MaxHeapFreeRatio", ratios.getLast());
        jvm.setVMOption("MinHeapFreeRatio", ratios.getFirst());
    }
}
