/**
 * An application that is built from a release, outside of the project's build.
 */
package com.example.outside;
