package dev.natsbroker.broker.config;

/**
 * Latency tracking of a service: the time spent at the requester, the server and the responder.
 *
 * @param samplingPercent the percentage of requests that are sampled, 1 to 100; 0 samples the requests that have a tracing header
 * @param subject the subject in the exporting account on which measurements are published
 */
public record LatencyOptions(int samplingPercent, String subject) {}
