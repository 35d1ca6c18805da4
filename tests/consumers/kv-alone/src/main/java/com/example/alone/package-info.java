/**
 * Programs for projects with one dependency. The script {@code .ci/consumers} builds them.
 */
package com.example.alone;
