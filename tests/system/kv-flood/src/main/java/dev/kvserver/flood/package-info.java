/** Tests of an application with a small heap that anonymous visitors flood. */
@NullMarked
package dev.kvserver.flood;

import org.jspecify.annotations.NullMarked;
