package com.example.library;

import org.springframework.test.context.TestPropertySource;

/**
 * The same tests with the cached values in the store. The context of the other class
 * stays open meanwhile, and neither configures a port for its server.
 */
@TestPropertySource(properties = "kv.cache.shared=true")
class SharedValuesLibraryTests extends LibraryTests {

}
