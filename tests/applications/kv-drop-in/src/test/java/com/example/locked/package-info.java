/** {@code @KvLocked} together with transactions and method security. */
package com.example.locked;
