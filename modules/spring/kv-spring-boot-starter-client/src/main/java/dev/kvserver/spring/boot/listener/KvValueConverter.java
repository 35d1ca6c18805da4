package dev.kvserver.spring.boot.listener;

import java.lang.reflect.Type;

import com.google.protobuf.ByteString;

/**
 * Converts values for methods that are annotated with {@link KvListener}. A bean of this
 * type replaces the default, which converts simple types with the application's
 * conversion service, and others from JSON with its {@code JsonMapper}.
 */
public interface KvValueConverter {

	/**
	 * Whether values can be converted to a type. The application does not start if the
	 * type of a listener is not supported.
	 * @param type the type of the method's parameter
	 * @return whether {@link #convert} supports it
	 */
	boolean supports(Type type);

	/**
	 * Converts a value. Exceptions are logged, and the method is not called.
	 * @param value the value of a key
	 * @param type a type that is supported
	 * @return an object of that type
	 */
	Object convert(ByteString value, Type type);

}
