package dev.kvserver.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks what is only public because other modules of KV Server need it. It is not API,
 * and may change or disappear in any release. On a type, this includes its members and
 * nested types.
 */
@Documented
@Target({ ElementType.TYPE, ElementType.METHOD, ElementType.CONSTRUCTOR })
public @interface KvSpi {

}
