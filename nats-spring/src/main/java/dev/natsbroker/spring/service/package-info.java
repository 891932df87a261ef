/** Services with discovery and statistics, based on the NATS services protocol (ADR-32). */
@NullMarked
package dev.natsbroker.spring.service;

import org.jspecify.annotations.NullMarked;
