/**
 * The starter beside other starters that serve gRPC.
 */
@NullMarked
package dev.kvserver.coexistence;

import org.jspecify.annotations.NullMarked;
