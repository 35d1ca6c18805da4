/** Internal: runs methods while their locks are held. */
@NullMarked
package dev.kvserver.spring.boot.internal.lock;

import org.jspecify.annotations.NullMarked;
