package dev.kvserver.spring.boot.internal.sharing;

import java.util.function.Predicate;

/**
 * A feature that only works if all instances use the same store. Each bean of this type
 * is found by the {@link SharedStoreCheck}. It must not depend on other beans, since it
 * is created before the server.
 *
 * @param name completes the sentence "The application uses ..."
 * @param declared whether the application asks for the feature; must not create beans
 */
public record SharedFeature(String name, Predicate<DeclaredBeans> declared) {

}
