package dev.natsbroker.broker.system;

import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.Query;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code PROFILEZ}. nats-server sends profiles of Go's runtime; of these a JVM has only the stacks.
 *
 * @param profile the bytes of the profile, or null
 * @param error why there is none; empty if there is one
 */
record Profile(byte @Nullable [] profile, String error) {
    private static final String STACKS = "goroutine";

    static SystemResponse read(Pages pages, Query query) {
        String name = query.text("name");
        Page stacks = name.equals(STACKS) ? pages.render("/stacksz", query) : null;
        Profile profile = stacks == null ? new Profile(null, rejection(name)) : new Profile(stacks.body(), "");
        return SystemResponse.of(profile);
    }

    private static String rejection(String name) {
        long process = ProcessHandle.current().pid();
        return name.isEmpty()
                ? "Profile name not specified"
                : "Profile \"" + name + "\" does not exist in a JVM, only \"" + STACKS + "\" does: use \"jcmd "
                        + process + " JFR.start duration=30s filename=/tmp/nats.jfr\" on the server's machine";
    }
}
