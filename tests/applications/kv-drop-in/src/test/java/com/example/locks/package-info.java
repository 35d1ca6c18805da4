/**
 * An application with the locks and leaders of Spring Integration.
 */
package com.example.locks;
