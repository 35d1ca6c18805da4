package dev.kvserver.spring.boot.internal.settings;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * The {@link Setting} annotations of all {@linkplain KvPropertyGroup properties classes}
 * on the class path. Thread-safe.
 */
public final class DeclaredSettings {

	/**
	 * An application that only has the client lacks the classes that declare these
	 * secrets. It can still share its variables with the servers, and then encrypts with
	 * the cluster's secret. A test compares this list with the annotations.
	 */
	public static final List<Declaration> SERVER_SECRETS = List.of(
			new Declaration("kv.backup.encryption-keys", List.class, Treatment.SECRET),
			new Declaration("kv.backup.s3.access-key", String.class, Treatment.SECRET),
			new Declaration("kv.backup.s3.secret-key", String.class, Treatment.SECRET),
			new Declaration("kv.cluster.secret", String.class, Treatment.SECRET, Treatment.ENCRYPTION,
					Treatment.VERBATIM),
			new Declaration("kv.cluster.previous-secret", String.class, Treatment.SECRET, Treatment.ENCRYPTION,
					Treatment.VERBATIM),
			new Declaration("kv.server.auth.users", Map.class, Treatment.MASKED),
			new Declaration("kv.server.auth.users.*.password", String.class, Treatment.USER_PASSWORD,
					Treatment.KEEPS_EMPTY),
			new Declaration("kv.server.auth.users.*.password-hash", String.class, Treatment.SECRET,
					Treatment.KEEPS_EMPTY),
			new Declaration("kv.server.store.jdbc.url", String.class, Treatment.MASKED),
			new Declaration("kv.server.store.jdbc.password", String.class, Treatment.PASSWORD));

	private static final List<Declaration> ALL = Stream.concat(fromClasses().stream(), SERVER_SECRETS.stream())
		.distinct()
		.toList();

	private static final Map<Treatment, Pattern> NAMES = Stream.of(Treatment.values())
		.collect(Collectors.toMap(Function.identity(), DeclaredSettings::namesWith));

	private DeclaredSettings() {
	}

	/** Returns a declaration for each group and field, even if it has no annotation. */
	public static List<Declaration> fromClasses() {
		List<Declaration> declarations = new ArrayList<>();
		KnownProperties.groups()
			.forEach((prefix, group) -> add(prefix, ResolvableType.forClass(group), group.getAnnotation(Setting.class),
					declarations));
		return declarations;
	}

	private static void add(String name, ResolvableType type, @Nullable Setting setting,
			List<Declaration> declarations) {
		boolean container = type.toClass() == Map.class || type.toClass() == List.class;
		Class<?> element = (container ? type.getGeneric(type.getGenerics().length - 1) : type).toClass();
		declarations.add(new Declaration(name, type.toClass(), element == String.class,
				(setting != null) ? List.of(setting.value()) : List.of()));
		if (element.getName().startsWith("dev.kvserver.") && !element.isEnum()) {
			String prefix = name + (container ? ".*." : ".");
			ReflectionUtils.doWithFields(element,
					(field) -> add(prefix + DataObjectPropertyName.toDashedForm(field.getName()),
							ResolvableType.forField(field), field.getAnnotation(Setting.class), declarations),
					(field) -> !Modifier.isStatic(field.getModifiers()));
		}
	}

	/** A key or an index follows a dot, or is in brackets. */
	private static Pattern namesWith(Treatment treatment) {
		return Pattern.compile(
				with(treatment).map((declaration) -> declaration.name().replace(".", "\\.").replace("\\.*", "[.\\[].*"))
					.collect(Collectors.joining("|", "(", ")([.\\[].*)?")));
	}

	static Stream<Declaration> with(Treatment treatment) {
		return ALL.stream().filter((declaration) -> declaration.has(treatment));
	}

	/** Whether a property, or a section that contains it, has a treatment. */
	static boolean has(ConfigurationPropertyName name, Treatment treatment) {
		return Objects.requireNonNull(NAMES.get(treatment)).matcher(name.toString()).matches();
	}

	/**
	 * What a properties class or one of its fields declares.
	 *
	 * @param name the name of the property, in which * stands for a key or an index
	 * @param type the type of the field
	 * @param text whether the value, or each of its items, is a string
	 * @param treatments empty if there is no annotation
	 */
	public record Declaration(String name, Class<?> type, boolean text, List<Treatment> treatments) {

		private Declaration(String name, Class<?> type, Treatment... treatments) {
			this(name, type, type != Map.class, List.of(treatments));
		}

		public boolean has(Treatment treatment) {
			return this.treatments.stream().anyMatch((declared) -> declared.implies(treatment));
		}

	}

}
