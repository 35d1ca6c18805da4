/**
 * Public API: an etcd-compatible server for the tests of any Java project. Start with
 * {@link dev.kvserver.test.KvTestServer}.
 */
@NullMarked
package dev.kvserver.test;

import org.jspecify.annotations.NullMarked;
