/** Public: registration and discovery of services. */
@NullMarked
package dev.kvserver.client.naming;

import org.jspecify.annotations.NullMarked;
