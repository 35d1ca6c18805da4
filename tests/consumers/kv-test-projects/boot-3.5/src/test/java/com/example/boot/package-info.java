/**
 * An application and its tests, which run on Spring Boot 2.7 and 3.5.
 */
package com.example.boot;
