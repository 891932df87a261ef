package dev.natsbroker.samples.devices;

/** A temperature that a sensor reports. */
record Reading(double celsius) {}
