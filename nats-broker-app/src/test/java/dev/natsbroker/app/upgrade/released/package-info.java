/**
 * Runs the compiled tests of a release against today's code, for {@code .ci/check-released-tests}. That compiles this package by itself, and puts
 * it on the class path of those tests, so it may use only the JDK and JUnit's launcher.
 */
@NullMarked
package dev.natsbroker.app.upgrade.released;

import org.jspecify.annotations.NullMarked;
