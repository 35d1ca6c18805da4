package dev.kvserver.spring.boot.server.properties;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.common.base.Throwables;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import io.grpc.inprocess.InProcessChannelBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Users and roles in the properties. */
@ExtendWith(OutputCaptureExtension.class)
class AuthDeclarationMapperTests {

	private static final String PREFIX = "kv.server.auth.";

	private static final String HASH = "$2a$04$" + "a".repeat(53);

	private static final String SECRET = "s3cret";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class, KvServerAutoConfiguration.class))
		.withPropertyValues(PREFIX + "bcrypt-cost=4");

	private final ApplicationContextRunner withRoot = this.runner.withPropertyValues(PREFIX + "enabled=true",
			PREFIX + "users.root.password=" + SECRET);

	@Test
	void exampleOfTheDocumentationIsInForceAtTheFirstCall() throws IOException {
		String example = Files.readString(Path.of("..", "docs", "operate", "security.md"))
			.split("### Declared users", -1)[1].split("```(yaml)?", -1)[1];
		this.runner.withInitializer(source(yaml(example)))
			.withPropertyValues("KV_ROOT_PASSWORD=" + SECRET, "kv.server.listen.addresses=127.0.0.1:0",
					"kv.server.in-process.enabled=true", "kv.server.in-process.name=declared")
			.withConfiguration(
					AutoConfigurations.of(KvClientPortAutoConfiguration.class, KvClientAutoConfiguration.class))
			.run((context) -> {
				int port = context.getBean(KvServer.class).port();
				try (GrpcClient far = new GrpcClient(port);
						GrpcClient near = new GrpcClient(InProcessChannelBuilder.forName("declared").build())) {
					assertThatThrownBy(() -> far.get("orders/1")).hasMessageContaining("user name is empty");
					assertThatThrownBy(() -> near.get("orders/1")).hasMessageContaining("user name is empty");
				}
				context.getBean(KvClient.class).put("orders/1", "book");
				try (GrpcKvStore orders = GrpcKvStore.builder(List.of("127.0.0.1:" + port))
					.user("orders", "change-me")
					.requestTimeout(Duration.ofMinutes(1))
					.build()) {
					assertThat(orders.get("orders/1", Duration.ofMinutes(1))).isNotNull();
				}
			});
	}

	@Test
	void namesKeepTheirSpellingAndVariablesSetTheirProperties(CapturedOutput output) throws IOException {
		PropertySource<?> file = yaml("""
				kv.server.auth:
				  enabled: true
				  users:
				    my-app: { password: file, roles: Read-All }
				    two-words: { roles: [ root ] }
				    Admin: { roles: root }
				    "[jo.doe@example.com]": { roles: Read-All }
				  roles:
				    Read-All: { read: [ "*" ] }
				""");
		Map<String, Object> variables = Map.of("KV_SERVER_AUTH_USERS_ROOT_PASSWORD_HASH", "{bcrypt}" + HASH,
				"KV_SERVER_AUTH_USERS_MYAPP_PASSWORD", "a", "KV_SERVER_AUTH_USERS_TWO_WORDS_PASSWORD", "b",
				"KV_SERVER_AUTH_USERS_ADMIN_PASSWORDHASH", HASH, "KV_SERVER_AUTH_USERS_JODOEEXAMPLECOM_PASSWORD", "c",
				"KV_SERVER_AUTH_ROLES_READALL_WRITE", "a/,b/", "KV_SERVER_AUTH_USERS_NOT_DECLARED_PASSWORD", SECRET,
				"KV_SERVER_AUTH_USERS_ROOT_PASWORD", SECRET);
		AuthDeclaration expected = AuthDeclaration.ENABLED
			.withRole("Read-All", new DeclaredRole(Set.of("*"), Set.of("a/", "b/")))
			.withUser("root", new DeclaredUser(null, HASH, Set.of()))
			.withUser("my-app", new DeclaredUser("a", null, Set.of("Read-All")))
			.withUser("two-words", new DeclaredUser("b", null, Set.of("root")))
			.withUser("Admin", new DeclaredUser(null, HASH, Set.of("root")))
			.withUser("jo.doe@example.com", new DeclaredUser("c", null, Set.of("Read-All")));
		this.runner.withInitializer(source(file))
			.withInitializer(source(new SystemEnvironmentPropertySource("test-systemEnvironment", variables)))
			.run((context) -> assertThat(context.getBean(KvServer.class).options().auth().declaration())
				.isEqualTo(expected));
		assertThat(output.getOut().lines().filter((line) -> line.contains("does not correspond to a property")))
			.hasSize(2)
			.anyMatch((line) -> line.contains("NOT_DECLARED"))
			.anyMatch((line) -> line.contains("PASWORD"))
			.noneMatch((line) -> line.contains(SECRET));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			users.app.roles=reeder | users.app.roles | Use a declared role: [root]
			users.app.password= | users.app.password | Use a password, or none at all
			users.app.password=s3cret${MISSING} | users.app.password | Set the environment variable
			users.app.password=s3cret\uFFFD | users.app.password | Save its file as UTF-8
			users.app.password=LONG | users.app.password | Use at most 72 bytes
			users.app.password=HASH | users.app.password | set a hash as the password hash
			users.app.password-hash=s3cret | users.app.password-hash | Use the 60 characters of a bcrypt hash
			users.root.password-hash=HASH | users.root.password | Use only one of them
			users.app.pasword=s3cret | users.app.pasword | nearest is 'kv.server.auth.users.app.password'
			users.app=s3cret | users.app | nearest is 'kv.server.auth.users.app.
			users[a.b]=s3cret | users[a.b] | nearest is 'kv.server.auth.users[a.b].
			users.a.b.password=s3cret | users.a.b.password | nearest is 'kv.server.auth.users[a.b].password'
			users.ro-ot.roles=root | users | Rename one of them
			roles.root.read=a | roles.root | Use another name
			roles.app.read= | roles.app | Use a prefix to read or to write
			roles.app.write=a/, | roles.app | Use a prefix such as orders/, or "*" for all keys
			roles.app.write[0]= | roles.app | Use a prefix such as orders/, or "*" for all keys
			roles.app.write[0]=${MISSING:} | roles.app | Use a prefix such as orders/, or "*" for all keys
			roles.app.read=orders/* | roles.app | Use "orders/" for all keys that start with it
			roles.app.read=** | roles.app | Use "*" alone
			roles.app.write=${MISSING}/ | roles.app.write | Set the environment variable
			roles.app.raed=a | roles.app.raed | nearest is 'kv.server.auth.roles.app.read'
			enabled= | enabled | Set it to true
			""")
	void mistakeFailsTheStartWithoutShowingASecret(String setting, String property, String remedy) {
		this.withRoot.withPropertyValues(PREFIX + setting.replace("HASH", HASH).replace("LONG", SECRET.repeat(13)))
			.run((context) -> assertThat(Throwables.getStackTraceAsString(requireNonNull(context.getStartupFailure())))
				.contains("'" + PREFIX + property + "'", remedy)
				.doesNotContain(SECRET, HASH));
	}

	@Test
	void byteOrderMarkIsNotPartOfAPasswordOrItsHash() {
		this.runner
			.withPropertyValues(PREFIX + "enabled=true", PREFIX + "users.root.password=\uFEFF" + SECRET,
					PREFIX + "users.app.password-hash=\uFEFF{bcrypt}" + HASH)
			.run((context) -> assertThat(context.getBean(KvServer.class).options().auth().declaration())
				.isEqualTo(AuthDeclaration.ENABLED.withUser("root", new DeclaredUser(SECRET, null, Set.of()))
					.withUser("app", new DeclaredUser(null, HASH, Set.of()))));
	}

	@Test
	void finalLineEndOfAVariableIsNotPartOfAPassword() {
		this.runner
			.withPropertyValues(PREFIX + "enabled=true", PREFIX + "users.root.password=${ROOT_PASSWORD}",
					PREFIX + "users.root.password-hash=${ROOT_HASH:}")
			.withInitializer(
					source(new SystemEnvironmentPropertySource("variables", Map.of("ROOT_PASSWORD", SECRET + "\n"))))
			.run((context) -> assertThat(context.getBean(KvServer.class).options().auth().declaration())
				.isEqualTo(AuthDeclaration.ENABLED.withUser("root", new DeclaredUser(SECRET, null, Set.of()))));
	}

	@Test
	void rootIsRequired() {
		this.runner.withPropertyValues(PREFIX + "enabled=true")
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("Set 'kv.server.auth.users.root.password'"));
	}

	@Test
	void usersAreIgnoredIfAuthIsDisabled() {
		this.runner.withPropertyValues(PREFIX + "enabled=false", PREFIX + "users.root.password=${MISSING}")
			.run((context) -> assertThat(context.getBean(KvServer.class).options().auth().declaration())
				.isEqualTo(AuthDeclaration.DISABLED));
	}

	private static PropertySource<?> yaml(String text) throws IOException {
		return new YamlPropertySourceLoader().load("file", new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)))
			.get(0);
	}

	private static ApplicationContextInitializer<ConfigurableApplicationContext> source(PropertySource<?> source) {
		return (context) -> context.getEnvironment().getPropertySources().addFirst(source);
	}

}
