/** Counts the round trips and commits that each operation of an application costs. */
package com.example.costs;
