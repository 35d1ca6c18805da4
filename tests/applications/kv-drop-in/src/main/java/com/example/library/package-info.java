/**
 * A lending library that only knows the APIs of Spring and Jakarta EE.
 */
package com.example.library;
