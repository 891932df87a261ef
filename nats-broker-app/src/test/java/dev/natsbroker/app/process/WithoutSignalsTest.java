package dev.natsbroker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What a server does on Windows, which has no SIGHUP, SIGUSR1 and SIGUSR2. */
class WithoutSignalsTest {

    /** The JVM refuses a handler for SIGKILL with the same exception as for a signal that the system lacks. */
    @Test
    void shouldLeaveOutASignalThatCannotBeHandled() {
        assertThat(Signals.handle(signal -> {}, ProcessSignal.KILL)).isEmpty();
    }

    @Test
    void shouldSayWhatToDoInPlaceOfSendingASignal() {
        assertThat(new SignalCommand("x.Main", false).run("reload=999999999"))
                .contains("\"reload\"", "no POSIX signals", "Ctrl-C", "$SYS.REQ.SERVER.<id>.RELOAD");
    }
}
