package dev.kvserver.spring.session;

import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.net.MalformedURLException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.web.csrf.DefaultCsrfToken;
import org.springframework.session.SaveMode;
import org.springframework.util.SerializationUtils;
import org.springframework.validation.FieldError;
import org.springframework.web.servlet.FlashMap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class FilteredSerializationTests {

	private final FilteredSerialization codec = new FilteredSerialization(List.of(), getClass().getClassLoader());

	static Stream<Object> usualValues() throws MalformedURLException {
		FlashMap flash = new FlashMap();
		flash.addTargetRequestParam("a", "b").put("error", new FieldError("form", "name", "is empty"));
		return Stream.of("text", new int[] { 1 }, new String[] { "a" }, BigDecimal.ONE, UUID.randomUUID(),
				Locale.GERMANY, TimeZone.getTimeZone("Europe/Berlin"), ZonedDateTime.now(ZoneOffset.UTC),
				Map.of("a", Set.of(1)), new ConcurrentHashMap<>(Map.of("a", new AtomicInteger())),
				EnumSet.of(SaveMode.ALWAYS), new ArrayList<>(Collections.nCopies(1000, null)),
				new CopyOnWriteArrayList<>(List.of(flash)), URI.create("https://example.com").toURL(),
				SessionContract.login("ann"), new DefaultCsrfToken("a", "b", "c"),
				new BadCredentialsException("wrong", new IOException()));
	}

	@ParameterizedTest
	@MethodSource("usualValues")
	void usualValuesAreAllowed(Object value) {
		assertThat(this.codec.decode(this.codec.encode(value))).isInstanceOf(value.getClass());
	}

	static Stream<Object> otherValues() {
		return Stream.of(new File("a"), new File[0][0], new HashMap<>(Map.of("a", new File("a"))),
				new IllegalStateException(new Carrier(new File("a"))),
				Proxy.newProxyInstance(Carrier.class.getClassLoader(), new Class<?>[] { Runnable.class },
						(InvocationHandler & Serializable) (proxy, method, arguments) -> "a proxy"));
	}

	@Test
	void otherClassesAreNeitherWrittenNorRead() {
		assertThat(otherValues().map(Optional::of)).allSatisfy((value) -> {
			ByteString planted = ByteString.copyFrom(SerializationUtils.serialize(value.get()));
			assertThatIllegalArgumentException().isThrownBy(() -> this.codec.encode(value.get()))
				.withMessageContaining("kv.session.allowed-classes");
			assertThatIllegalArgumentException().isThrownBy(() -> this.codec.decode(planted))
				.withMessageContaining("kv.session.allowed-classes");
		});
	}

	@Test
	void patternsAllowAndRefuseClasses() throws MalformedURLException {
		FilteredSerialization custom = new FilteredSerialization(List.of("java.io.*", "!java.net.URL"), null);
		assertThat(custom.decode(custom.encode(new File("a")))).isEqualTo(new File("a"));
		ByteString url = this.codec.encode(URI.create("https://example.com").toURL());
		assertThatIllegalArgumentException().isThrownBy(() -> custom.decode(url)).withMessageContaining("java.net.URL");
	}

	@Test
	void smallValueCannotTakeMuchMemory() {
		byte[] bytes = this.codec.encode(new long[0]).toByteArray();
		ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, 10_000_000);
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.decode(ByteString.copyFrom(bytes)))
			.withMessageContaining("too large an array");
	}

	private static final class Carrier extends RuntimeException {

		private static final long serialVersionUID = 1L;

		@SuppressWarnings("unused") // it is serialized
		private final File file;

		Carrier(File file) {
			this.file = file;
		}

	}

}
