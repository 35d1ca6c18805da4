/**
 * Scheduled jobs in several processes, beside ShedLock.
 */
package com.example.jobs;
