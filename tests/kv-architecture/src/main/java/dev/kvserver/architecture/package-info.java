/** Tests of the boundaries that span several modules. */
@NullMarked
package dev.kvserver.architecture;

import org.jspecify.annotations.NullMarked;
