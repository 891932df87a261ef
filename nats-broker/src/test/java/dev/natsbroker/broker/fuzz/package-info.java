/** Coverage-guided fuzzing of the parsers. Each target lies in the package of its parser. */
@NullMarked
package dev.natsbroker.broker.fuzz;

import org.jspecify.annotations.NullMarked;
