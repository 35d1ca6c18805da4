/**
 * Public: service discovery, service registration and refresh for Spring Cloud.
 */
@NullMarked
package dev.kvserver.spring.cloud;

import org.jspecify.annotations.NullMarked;
