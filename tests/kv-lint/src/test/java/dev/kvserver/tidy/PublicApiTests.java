package dev.kvserver.tidy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The API of all published modules: their public types, including nested ones, except for
 * internal packages, auto-configurations, properties and the generated protocol. It is
 * read from the sources, since no class path has all modules.
 */
class PublicApiTests {

	private static final String SOURCES = "/src/main/java/";

	private static final Pattern NAME = Pattern.compile("[\\w.]+");

	@Test
	void apiHasTheListedTypesAndExposesNoInternalOnes() throws IOException {
		Map<String, List<String>> api = internalTypesByApiType(published().stream()
			.filter((file) -> !file.path().matches(".*(/internal/.*|(AutoConfiguration|Properties)\\.java)"))
			.filter((file) -> file.text().contains("\npublic "))
			.toList());
		assertThat(api.keySet()).as("public-api.txt, which only grows by types that applications or modules need")
			.containsExactlyInAnyOrderElementsOf(Files.readAllLines(Path.of("public-api.txt")));
		assertThat(api.entrySet()).filteredOn((type) -> !type.getValue().isEmpty()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "class A extends B {}", "class A implements List<B> {}", "record A(B b) {}",
			"class A { protected A(B[] b) {} }", "class A { public B.C c; }", "interface A { void m() throws B; }",
			"interface A { interface C { dev.kvserver.internal.B m(); } }" })
	void exposedInternalTypeIsFound(String declaration) throws IOException {
		SourceFile file = new SourceFile("A.java", "package a; import dev.kvserver.internal.B; public " + declaration);
		assertThat(internalTypesByApiType(List.of(file)).values()).contains(List.of("dev.kvserver.internal.B"));
	}

	@Test
	void noPackageIsInTwoModules() throws IOException {
		assertThat(published().stream().map((file) -> file.path().replaceAll("/[^/]+$", "")).distinct())
			.extracting((directory) -> directory.substring(directory.indexOf(SOURCES)))
			.isNotEmpty()
			.doesNotHaveDuplicates();
	}

	@Test
	void onlyTheRaftModuleUsesInternalPackagesOfTheCore() throws IOException {
		assertThat(published()).filteredOn((file) -> file.text().contains("dev.kvserver.server.internal."))
			.extracting((file) -> file.path().substring(0, file.path().indexOf(SOURCES)))
			.containsOnly("kv-server-core", "modules/kv-server-raft");
	}

	@Test
	void eachPackageSaysWhetherItIsPublicOrInternal() throws IOException {
		assertThat(published()).filteredOn((file) -> file.path().endsWith("/package-info.java"))
			.isNotEmpty()
			.filteredOn((file) -> !file.text().contains(file.path().contains("/internal/") ? " Internal" : " Public"))
			.extracting(SourceFile::path)
			.isEmpty();
	}

	private static List<SourceFile> published() throws IOException {
		return SourceFile.ofRepository()
			.stream()
			.filter((file) -> file.isJava() && file.path().matches("(modules/)?kv-[^/]+" + SOURCES + ".*"))
			.toList();
	}

	private static Map<String, List<String>> internalTypesByApiType(List<SourceFile> files) throws IOException {
		JavacTask parser = (JavacTask) ToolProvider.getSystemJavaCompiler()
			.getTask(null, null, null, List.of("-proc:none"), null,
					files.stream().map(PublicApiTests::source).toList());
		Map<String, List<String>> api = new TreeMap<>();
		for (CompilationUnitTree unit : parser.parse()) {
			Map<String, String> imports = unit.getImports()
				.stream()
				.filter((each) -> !each.isStatic())
				.map((each) -> each.getQualifiedIdentifier().toString())
				.collect(Collectors.toMap((name) -> name.replaceAll(".*\\.", ""), (name) -> name));
			collect(String.valueOf(unit.getPackageName()), (ClassTree) unit.getTypeDecls().get(0), imports, api);
		}
		return api;
	}

	private static void collect(String parent, ClassTree type, Map<String, String> imports,
			Map<String, List<String>> api) {
		String name = parent + "." + type.getSimpleName();
		List<Tree> signatures = new ArrayList<>(type.getImplementsClause());
		signatures.add(type.getExtendsClause());
		signatures.addAll(type.getTypeParameters());
		for (Tree member : type.getMembers()) {
			if (member instanceof ClassTree nested && isVisible(type, nested.getModifiers())) {
				collect(name, nested, imports, api);
			}
			else if (member instanceof VariableTree field
					&& (isVisible(type, field.getModifiers()) || isComponent(type, field))) {
				signatures.add(field.getType());
			}
			else if (member instanceof MethodTree method && isVisible(type, method.getModifiers())) {
				signatures.add(method.getReturnType());
				signatures.addAll(method.getTypeParameters());
				signatures.addAll(method.getParameters());
				signatures.addAll(method.getThrows());
			}
		}
		api.put(name,
				NAME.matcher(signatures.toString())
					.results()
					.map(MatchResult::group)
					.map((used) -> imports.getOrDefault(used.replaceAll("\\..*", ""), used))
					.filter((used) -> used.contains(".internal."))
					.toList());
	}

	private static boolean isVisible(ClassTree owner, ModifiersTree modifiers) {
		Set<Modifier> flags = modifiers.getFlags();
		boolean implicit = owner.getKind() == Tree.Kind.INTERFACE || owner.getKind() == Tree.Kind.ANNOTATION_TYPE;
		return implicit ? !flags.contains(Modifier.PRIVATE)
				: flags.contains(Modifier.PUBLIC) || flags.contains(Modifier.PROTECTED);
	}

	private static boolean isComponent(ClassTree owner, VariableTree field) {
		return owner.getKind() == Tree.Kind.RECORD && !field.getModifiers().getFlags().contains(Modifier.STATIC);
	}

	private static JavaFileObject source(SourceFile file) {
		return new SimpleJavaFileObject(URI.create("string:///" + file.path()), JavaFileObject.Kind.SOURCE) {

			@Override
			public CharSequence getCharContent(boolean ignoreEncodingErrors) {
				return file.text();
			}

		};
	}

}
