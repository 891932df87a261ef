/** What a JetStream listener calls and answers in seeded scenarios, compared with a record. */
@NullMarked
package dev.natsbroker.spring.listener.oracle;

import org.jspecify.annotations.NullMarked;
