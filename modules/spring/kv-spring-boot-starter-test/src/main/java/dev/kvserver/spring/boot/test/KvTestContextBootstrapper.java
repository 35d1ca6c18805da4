package dev.kvserver.spring.boot.test;

import org.springframework.boot.test.autoconfigure.TestSliceTestContextBootstrapper;

/** Creates the context of {@link KvTest @KvTest}. */
class KvTestContextBootstrapper extends TestSliceTestContextBootstrapper<KvTest> {

}
