/** What an application notices when its store fails. The control is Redis. */
package com.example.failures;
