/** An application that caches the rows of a real database. */
package com.example.rows;
