package dev.kvserver.spring.config.internal;

import java.util.Optional;

import dev.kvserver.spring.config.KvConfig;
import dev.kvserver.spring.config.KvConfigs;
import dev.kvserver.spring.config.autoconfigure.KvConfigAutoConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** How an application gets a {@link KvConfig}, here without an import. */
@ExtendWith(OutputCaptureExtension.class)
class KvConfigInjectionTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvConfigAutoConfiguration.class))
		.withPropertyValues("mail.host=mx");

	@Test
	void allKindsOfInjectionGiveTheSameHolder() {
		this.runner.withBean(Mailer.class).withUserConfiguration(AlsoABean.class).run((context) -> {
			Mailer mailer = context.getBean(Mailer.class);
			KvConfig<Mail> holder = context.getBean(KvConfigs.class).get(Mail.class);
			assertThat(holder.get()).isEqualTo(new Mail("mx")).isEqualTo(mailer.lazy.get());
			assertThat(mailer.provider.getObject()).isSameAs(holder).isSameAs(mailer.inherited);
			assertThat(mailer.optional).isSameAs(holder);
		});
	}

	@Test
	void beanOfTheApplicationTakesPrecedence() {
		this.runner.withBean(Mailer.class)
			.withUserConfiguration(Fixed.class)
			.run((context) -> assertThat(context.getBean(Mailer.class).optional.get()).isEqualTo(new Mail("fixed")));
	}

	@Test
	void allBeansOfAContextCanStillBeFetched() {
		this.runner.run((context) -> assertThat(context.getBeansOfType(Object.class)).containsKey("kvConfigs"));
	}

	@ParameterizedTest
	@ValueSource(classes = { NotAnnotated.class, NoType.class })
	void typeWithoutTheAnnotationFailsTheStart(Class<?> user, CapturedOutput output) {
		assertThatException()
			.isThrownBy(() -> ImportingApplication.run("spring.main.sources=" + user.getName()).close());
		assertThat(output).containsSubsequence("APPLICATION FAILED TO START", "KvConfig<",
				"annotated with @ConfigurationProperties", "Action");
	}

	@Test
	void invalidValueFailsTheStart() {
		this.runner.withBean(Mailer.class)
			.withPropertyValues("mail.host=")
			.run((context) -> assertThat(context).getFailure().hasRootCauseMessage("no host"));
	}

	@ConfigurationProperties("mail")
	record Mail(String host) {

		Mail {
			if (host.isEmpty()) {
				throw new IllegalArgumentException("no host");
			}
		}

	}

	abstract static class Configured<T> {

		@Autowired
		@Nullable KvConfig<T> inherited;

	}

	static class Mailer extends Configured<Mail> {

		private final KvConfig<Mail> lazy;

		private final KvConfig<Mail> optional;

		private final ObjectProvider<KvConfig<Mail>> provider;

		Mailer(@Lazy KvConfig<Mail> lazy, Optional<KvConfig<Mail>> optional, ObjectProvider<KvConfig<Mail>> provider) {
			this.lazy = lazy;
			this.optional = optional.orElseThrow();
			this.provider = provider;
		}

	}

	@EnableConfigurationProperties(Mail.class)
	static class AlsoABean {

	}

	static class Fixed {

		@Bean
		KvConfig<Mail> mail() {
			return KvConfig.of(new Mail("fixed"));
		}

	}

	record NotAnnotated(KvConfig<String> config) {
	}

	record NoType(KvConfig<?> config) {
	}

}
