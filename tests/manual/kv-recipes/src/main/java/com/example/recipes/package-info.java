/**
 * Recipes of the manual that combine KV Server with other libraries.
 */
package com.example.recipes;
