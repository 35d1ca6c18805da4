/** Tests that need the starter's defaults for a pod. */
@NullMarked
package dev.kvserver.spring.boot.server.internal.options;

import org.jspecify.annotations.NullMarked;
