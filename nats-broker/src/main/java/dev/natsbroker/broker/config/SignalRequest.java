package dev.natsbroker.broker.config;

import org.apiguardian.api.API;

/**
 * A signal to send to a running server, as requested by {@code --signal}.
 *
 * @param command one of ldm, stop, quit, term, reopen, reload; not checked here
 * @param target process id or path of a pid file; empty to look for the running server
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record SignalRequest(String command, String target) {}
