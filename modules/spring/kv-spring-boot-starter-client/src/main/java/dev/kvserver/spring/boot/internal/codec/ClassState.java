package dev.kvserver.spring.boot.internal.codec;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;

/**
 * Determines which fields of a class have to be stored. Jackson describes the class as if
 * all its fields were public, and so links them to their accessors and their names in
 * JSON. Fields that are transient or excluded by an annotation do not count as state.
 * Thread-safe.
 */
final class ClassState {

	private final SerializationConfig config;

	private final AnnotationIntrospector annotations;

	ClassState(JsonMapper mapper) {
		this.config = mapper.rebuild()
			.changeDefaultVisibility((visibility) -> visibility.withFieldVisibility(JsonAutoDetect.Visibility.ANY))
			.build()
			.serializationConfig();
		this.annotations = this.config.getAnnotationIntrospector();
	}

	/**
	 * Returns the properties that no annotation excludes, with or without a field.
	 * @param holder the property that holds the object, or {@code null} for a root value
	 */
	List<BeanPropertyDefinition> of(JavaType type, @Nullable AnnotatedMember holder) {
		ClassIntrospector classes = this.config.classIntrospectorInstance();
		AnnotatedClass owner = classes.introspectClassAnnotations(type);
		Set<String> ignoredGetters = ignoredGetters(owner);
		return classes.introspectForSerialization(type, owner)
			.findProperties()
			.stream()
			.filter((property) -> property.couldSerialize() && !isLeftOut(property))
			.filter((property) -> property.hasGetter() || !ignoredGetters.contains(property.getInternalName()))
			.filter((property) -> selects(owner, property) && (holder == null || selects(holder, property)))
			.toList();
	}

	/**
	 * Returns the properties whose getter is ignored. Jackson still lists them if the
	 * setter is annotated, which is common for passwords.
	 */
	private Set<String> ignoredGetters(AnnotatedClass owner) {
		AccessorNamingStrategy naming = this.config.getAccessorNaming().forPOJO(this.config, owner);
		Set<String> names = new HashSet<>();
		for (AnnotatedMethod method : owner.memberMethods()) {
			if (this.annotations.hasIgnoreMarker(this.config, method)) {
				names.add(naming.findNameForRegularGetter(method, method.getName()));
				names.add(naming.findNameForIsGetter(method, method.getName()));
			}
		}
		return names;
	}

	private boolean isLeftOut(BeanPropertyDefinition property) {
		AnnotatedMember member = property.getAccessor();
		AnnotationIntrospector.ReferenceProperty reference = property.findReferenceType();
		AnnotatedClass type = this.config.classIntrospectorInstance().introspectClassAnnotations(member.getType());
		return property.isTypeId() || (reference != null && reference.isBackReference())
				|| this.annotations.findPropertyAccess(this.config, member) == JsonProperty.Access.READ_ONLY
				|| this.annotations.findInjectableValue(this.config, member) != null
				|| Boolean.TRUE.equals(this.annotations.isIgnorableType(this.config, type))
				|| type.getName().equals("kotlin.Lazy");
	}

	/** Applies {@code @JsonIgnoreProperties} and {@code @JsonIncludeProperties}. */
	private boolean selects(Annotated annotated, BeanPropertyDefinition property) {
		Set<String> ignored = this.annotations.findPropertyIgnoralByName(this.config, annotated).getIgnored();
		Set<String> included = this.annotations.findPropertyInclusionByName(this.config, annotated).getIncluded();
		return !ignored.contains(property.getName()) && (included == null || included.contains(property.getName()));
	}

}
