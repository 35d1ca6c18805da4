/**
 * The interceptors and services of the application on the client port, by the conventions
 * of Spring gRPC.
 */
@NullMarked
package dev.kvserver.spring.boot.autoconfigure.interceptor;

import org.jspecify.annotations.NullMarked;
