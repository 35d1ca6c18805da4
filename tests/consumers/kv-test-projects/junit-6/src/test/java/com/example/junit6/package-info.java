/**
 * Tests that use kv-test with JUnit 6.
 */
package com.example.junit6;
