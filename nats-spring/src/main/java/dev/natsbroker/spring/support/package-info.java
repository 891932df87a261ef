/** Message support classes shared by templates and listeners. */
@NullMarked
package dev.natsbroker.spring.support;

import org.jspecify.annotations.NullMarked;
