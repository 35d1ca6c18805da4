/** The code of the guide "Building a control plane", and its tests. */
@NullMarked
package com.example.controlplane;

import org.jspecify.annotations.NullMarked;
