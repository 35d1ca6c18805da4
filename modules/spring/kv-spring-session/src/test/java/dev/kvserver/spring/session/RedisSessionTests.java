package dev.kvserver.spring.session;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.PatternTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.SaveMode;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;

/**
 * Runs the contract on Spring Session's own repository, with the Redis on the local port
 * in {@code redis.port}. That shows that the contract asks for nothing else.
 */
@EnabledIfSystemProperty(named = "redis.port", matches = ".+")
@Tag("spring")
class RedisSessionTests extends SessionContract<RedisIndexedSessionRepository.RedisSession> {

	private static final LettuceConnectionFactory connections = new LettuceConnectionFactory("127.0.0.1",
			Integer.getInteger("redis.port"));

	@BeforeAll
	static void connect() {
		connections.afterPropertiesSet();
		try (RedisConnection connection = connections.getConnection()) {
			new ConfigureNotifyKeyspaceEventsAction().configure(connection);
		}
	}

	@AfterAll
	static void disconnect() {
		connections.destroy();
	}

	@Override
	RedisIndexedSessionRepository open(String name, SaveMode saveMode, ApplicationEventPublisher publisher) {
		RedisTemplate<String, Object> template = new RedisTemplate<>();
		template.setConnectionFactory(connections);
		template.setKeySerializer(RedisSerializer.string());
		template.setHashKeySerializer(RedisSerializer.string());
		template.afterPropertiesSet();
		RedisIndexedSessionRepository repository = new RedisIndexedSessionRepository(template);
		repository.setRedisKeyNamespace(name);
		repository.setSaveMode(saveMode);
		repository.setApplicationEventPublisher(publisher);

		// One thread keeps the events in order.
		ExecutorService thread = Executors.newSingleThreadExecutor();
		closeLater(thread::shutdown);
		RedisMessageListenerContainer listeners = new RedisMessageListenerContainer();
		listeners.setConnectionFactory(connections);
		listeners.setTaskExecutor(thread);
		listeners.setMaxSubscriptionRegistrationWaitingTime(TimeUnit.MINUTES.toMillis(2));
		listeners.addMessageListener(repository,
				List.of(new ChannelTopic(repository.getSessionDeletedChannel()),
						new ChannelTopic(repository.getSessionExpiredChannel()),
						new PatternTopic(repository.getSessionCreatedChannelPrefix() + "*")));
		listeners.afterPropertiesSet();
		listeners.start();
		closeLater(listeners::destroy);
		return repository;
	}

}
