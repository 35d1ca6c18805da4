package dev.kvserver.snippets;

import java.util.List;

import dev.kvserver.spring.boot.internal.settings.DeclaredSettings;
import dev.kvserver.spring.boot.internal.settings.DeclaredSettings.Declaration;
import dev.kvserver.spring.boot.internal.settings.KnownProperties;
import dev.kvserver.spring.boot.internal.settings.SecretProperties;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Each property declares on its field how its value is treated. */
class DeclaredSettingsTests {

	private final List<Declaration> declarations = DeclaredSettings.fromClasses();

	@Test
	void eachTextPropertyHasADeclaration() {
		List<Declaration> texts = this.declarations.stream().filter(Declaration::text).toList();
		assertThat(texts).hasSizeGreaterThan(60)
			.filteredOn((text) -> text.treatments().isEmpty())
			.extracting(Declaration::name)
			.as("text properties whose field lacks @Setting")
			.isEmpty();
	}

	@Test
	void eachFieldIsNamedLikeItsProperty() {
		List<String> properties = new KnownProperties().names().stream().map(Object::toString).toList();
		assertThat(this.declarations).filteredOn((field) -> field.text() && !field.name().contains("*"))
			.extracting(Declaration::name)
			.isSubsetOf(properties);
	}

	@Test
	void clientStarterKnowsTheSecretsOfTheServer() {
		assertThat(this.declarations)
			.filteredOn((field) -> field.name().matches("kv\\.(server|cluster|backup|console).*"))
			.filteredOn((field) -> field.has(Treatment.SECRET) || field.has(Treatment.MASKED))
			.as("DeclaredSettings.SERVER_SECRETS")
			.containsExactlyInAnyOrderElementsOf(DeclaredSettings.SERVER_SECRETS);
	}

	@ParameterizedTest
	@CsvSource({ "KV_CLIENT_PASSWORD, true", "kv.backup.encryptionKeys[1], true", "kv.encryption.secert, true",
			"kv.server.auth.users[a.b].password-hash, true", "kv.server.auth.users.app.pasword, true",
			"kv.server.store.jdbc.url, true", "kv.server.auth.users.app.roles[0], false", "kv.client.username, false",
			"app.password, false" })
	void secretsAreRecognizedInAnySpelling(String name, boolean masked) {
		assertThat(SecretProperties.mayContainSecret(name)).isEqualTo(masked);
	}

}
