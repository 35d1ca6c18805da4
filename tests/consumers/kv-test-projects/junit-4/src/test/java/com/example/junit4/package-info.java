/**
 * Tests that use kv-test with JUnit 4.
 */
package com.example.junit4;
