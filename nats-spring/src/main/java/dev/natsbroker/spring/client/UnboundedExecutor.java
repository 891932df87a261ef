package dev.natsbroker.spring.client;

import java.util.concurrent.Executor;

/** An executor that takes every task at once, and adds threads while its tasks block. */
public interface UnboundedExecutor extends Executor {}
