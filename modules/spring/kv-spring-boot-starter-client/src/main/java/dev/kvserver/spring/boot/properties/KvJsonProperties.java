package dev.kvserver.spring.boot.properties;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties of values that are stored as JSON.
 */
@ConfigurationProperties("kv.json")
public class KvJsonProperties implements KvPropertyGroup {

	/**
	 * Fully qualified names of classes that are stored without the check for fields that
	 * JSON would lose. The types that these classes contain are not checked either.
	 */
	private List<Class<?>> uncheckedClasses = new ArrayList<>();

	public List<Class<?>> getUncheckedClasses() {
		return this.uncheckedClasses;
	}

	public void setUncheckedClasses(List<Class<?>> uncheckedClasses) {
		this.uncheckedClasses = uncheckedClasses;
	}

}
