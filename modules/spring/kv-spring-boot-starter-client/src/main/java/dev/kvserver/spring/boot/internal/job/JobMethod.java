package dev.kvserver.spring.boot.internal.job;

/**
 * A scheduled method of a bean that only runs in one instance.
 *
 * @param name the name of the job
 * @param role the role whose candidates run it
 * @param repeatable whether an unfinished turn is repeated
 * @param scoped whether the bean is the target of a scoped proxy
 */
record JobMethod(String name, String role, boolean repeatable, boolean scoped) {
}
