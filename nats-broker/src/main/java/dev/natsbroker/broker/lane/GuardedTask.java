package dev.natsbroker.broker.lane;

/** A task that reports its own failures, so that a {@link LaneHost} runs it as it is, and allocates no wrapper. */
public interface GuardedTask extends Runnable {}
