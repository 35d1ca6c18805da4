/**
 * Tests of what kv-test adds to a class path.
 */
package com.example.alone;
