/** Public: methods that are called when keys change. */
@NullMarked
package dev.kvserver.spring.boot.listener;

import org.jspecify.annotations.NullMarked;
