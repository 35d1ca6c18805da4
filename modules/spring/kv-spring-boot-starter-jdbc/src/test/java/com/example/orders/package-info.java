/** An application with JPA, locks and caches. */
package com.example.orders;
