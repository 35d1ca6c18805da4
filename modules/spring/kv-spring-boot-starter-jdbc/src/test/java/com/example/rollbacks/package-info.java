/** Caches in transactions that MariaDB or MySQL rolls back without failing the commit. */
@NullMarked
package com.example.rollbacks;

import org.jspecify.annotations.NullMarked;
