package dev.natsbroker.spring.reactive;

import org.apiguardian.api.API;

/**
 * Shows a meter whether the threads of the reactive templates are used up.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ReactiveBacklog {
    private ReactiveBacklog() {}

    /** The number of tasks that wait for a thread, in the whole process. */
    public static int tasks() {
        return ReactiveThreads.waiting();
    }
}
