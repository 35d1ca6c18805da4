/** An ordinary application, which uses nothing of KV Server. */
@NullMarked
package com.example.parcels;

import org.jspecify.annotations.NullMarked;
