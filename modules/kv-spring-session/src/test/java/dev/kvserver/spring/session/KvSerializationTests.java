package dev.kvserver.spring.session;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamConstants;
import java.io.Serializable;
import java.io.StreamCorruptedException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.naming.NamingException;

import com.google.protobuf.ByteString;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import jakarta.servlet.http.Cookie;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.authority.SimpleGrantedAuthority;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUserAuthority;
import org.springframework.security.web.csrf.DefaultCsrfToken;
import org.springframework.security.web.savedrequest.DefaultSavedRequest;
import org.springframework.session.SaveMode;
import org.springframework.util.SerializationUtils;
import org.springframework.validation.FieldError;
import org.springframework.web.servlet.FlashMap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The codec of the starter is tested here, where Spring's session attributes are. */
class KvSerializationTests {

	private final KvSerialization codec = new KvSerialization("kv.session.allowed-classes", List.of(),
			List.of(getClass().getPackageName()), getClass().getClassLoader());

	static Stream<Object> usualValues() throws MalformedURLException {
		FlashMap flash = new FlashMap();
		flash.addTargetRequestParam("a", "b").put("error", new FieldError("form", "name", "is empty"));
		return Stream.of("text", new int[] { 1 }, new String[] { "a" }, BigDecimal.ONE, UUID.randomUUID(),
				Locale.GERMANY, TimeZone.getTimeZone("Europe/Berlin"), ZonedDateTime.now(ZoneOffset.UTC),
				Map.of("a", Set.of(1)), new ConcurrentHashMap<>(Map.of("a", new AtomicInteger())),
				EnumSet.of(SaveMode.ALWAYS), new ArrayList<>(Collections.nCopies(1000, null)),
				new CopyOnWriteArrayList<>(List.of(flash)), URI.create("https://example.com").toURL(),
				SessionContract.login("ann"), new DefaultCsrfToken("a", "b", "c"),
				new BadCredentialsException("wrong", new IOException()), openIdLogin(), savedRequest(), new Cart(200),
				Collections.synchronizedList(new ArrayList<>(List.of(String.class, "x".repeat(70_000)))),
				new GregorianCalendar(TimeZone.getTimeZone("UTC")), new TreeMap<>(String.CASE_INSENSITIVE_ORDER),
				IntStream.range(0, 30_000).boxed().collect(Collectors.toMap(String::valueOf, (i) -> i)),
				IntStream.range(0, 1_000).mapToObj((i) -> new Box(i)).collect(Collectors.toUnmodifiableSet()));
	}

	private static Object openIdLogin() throws MalformedURLException {
		OidcIdToken token = OidcIdToken.withTokenValue("token")
			.subject("ann")
			.claim("iss", URI.create("https://issuer.invalid").toURL())
			.audience(List.of("shop"))
			.issuedAt(Instant.EPOCH)
			.build();
		OidcUser user = new DefaultOidcUser(List.of(new OidcUserAuthority(token), new SimpleGrantedAuthority("a")),
				token);
		return new SecurityContextImpl(
				UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities()));
	}

	private static Object savedRequest() {
		MockHttpServletRequest request = new MockHttpServletRequest("GET", "/orders");
		request.addHeader("Accept", "text/html");
		request.addParameter("page", "2");
		request.setCookies(new Cookie("a", "b"));
		return new DefaultSavedRequest(request);
	}

	@Test
	void usualValuesAreAllowed() throws MalformedURLException {
		usualValues()
			.forEach((value) -> assertThat(this.codec.decode(this.codec.encode(value))).isInstanceOf(value.getClass()));
	}

	@Test
	void pagesOfSpringDataAreAllowed() {
		Object page = new PageImpl<>(List.of(new Box(1)), PageRequest.of(2, 1, Sort.by("name")), 10);
		assertThat(this.codec.decode(this.codec.encode(page))).isEqualTo(page);
	}

	@Test
	void tableThatManyObjectsShareCountsOnce() {
		Set<Integer> shared = Set.copyOf(IntStream.range(0, 300).boxed().toList());
		List<Box> rows = Stream.generate(() -> new Box(shared)).limit(1_000).toList();
		assertThat(this.codec.decode(this.codec.encode(rows))).isEqualTo(rows);
	}

	@Test
	void entitiesCanHaveSetsOfEachOther() {
		List<Entity> students = Stream.generate(Entity::new).limit(100).toList();
		for (Entity course : Stream.generate(Entity::new).limit(8).toList()) {
			course.others.addAll(students);
			students.forEach((student) -> student.others.add(course));
		}
		assertThat((List<?>) this.codec.decode(this.codec.encode(students))).hasSize(100)
			.allMatch((student) -> ((Entity) student).others.size() == 8);
	}

	@Test
	void recordCannotPassAsAnEntity() {
		List<Object> content = new ArrayList<>();
		Box box = new Box(content);
		content.add(box);
		ByteString planted = ByteString.copyFrom(SerializationUtils.serialize(box));
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.decode(planted))
			.withCauseInstanceOf(StreamCorruptedException.class);
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.encode(box))
			.withMessageContaining("refers back to a record");
	}

	static Stream<Object> otherValues() {
		return Stream.of(new File("a"), new File[0][0], new HashMap<>(Map.of("a", new File("a"))),
				new IllegalStateException(new Carrier(new File("a"))), new NamingException(), new PriorityQueue<>(),
				new CopyOnWriteArraySet<>(), Collections.unmodifiableMap(Collections.emptyMap()).entrySet());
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
		KvSerialization custom = new KvSerialization("allowed", List.of("java.io.*", "!java.net.URL"), List.of(), null);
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

	@Test
	void collectionsCannotTakeMuchMemoryTogether() {
		List<Object> nested = new ArrayList<>();
		for (int i = 0; i < 50; i++) {
			nested = new ArrayList<>(List.of(nested));
		}
		// Each list has the size 4,096 instead of 1.
		String hex = HexFormat.of().formatHex(SerializationUtils.serialize(nested));
		ByteString forged = ByteString.fromHex(hex.replace("000000017704", "000010007704"));
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.decode(forged))
			.withMessageContaining("too large an array");
	}

	@Test
	void copiesOfOneArrayCannotTakeMuchMemory() throws IOException {
		byte[] magnitude = BigInteger.ONE.shiftLeft(400_000).toByteArray();
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		try (ObjectOutputStream out = new ObjectOutputStream(bytes) {
			{
				enableReplaceObject(true);
			}

			@Override
			protected Object replaceObject(Object value) {
				return (value instanceof byte[]) ? magnitude : value;
			}
		}) {
			out.writeObject(IntStream.rangeClosed(1, 1_000).mapToObj(BigInteger::valueOf).toList());
		}
		ByteString forged = ByteString.copyFrom(bytes.toByteArray());
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.decode(forged))
			.withMessageContaining("too much memory");
	}

	/** Each is put into its table first, and filled afterwards. */
	static Stream<Named<ByteString>> expensiveValues() {
		List<Object> wide = new ArrayList<>();
		List<Object> cyclic = new ArrayList<>();
		Object nested = List.of(new HashSet<>(Set.of(wide)));
		Object endless = new HashMap<>(Map.of(new Box(cyclic), 1));
		cyclic.add(cyclic);
		for (int level = 0; level < 10; level++) {
			List<Object> next = new ArrayList<>();
			wide.addAll(Collections.nCopies(100, new Box(next)));
			wide = next;
		}
		Object deep = "";
		for (int level = 0; level < 150; level++) {
			deep = new Box(deep);
		}
		List<List<Integer>> keys = Stream.<List<Integer>>iterate(List.of(0), (key) -> List.of(key.get(0) + 1))
			.limit(20_000)
			.toList();
		return Stream.of(planted("shared references", nested), planted("a cycle", endless), planted("depth", deep),
				planted("nested sets", nestedSets()), planted("keys that may collide", new HashSet<>(keys)),
				planted("a table that probes", Set.of(IntStream.range(0, 30_000).boxed().toArray())),
				planted("a proxy",
						Proxy.newProxyInstance(Carrier.class.getClassLoader(), new Class<?>[] { Runnable.class },
								(InvocationHandler & Serializable) (proxy, method, arguments) -> "a proxy")));
	}

	private static Named<ByteString> planted(String name, Object value) {
		return Named.of(name, ByteString.copyFrom(SerializationUtils.serialize(value)));
	}

	private static Object nestedSets() {
		Set<Object> root = new HashSet<>();
		List<Set<Object>> outer = List.of(root);
		for (int level = 0; level < 45; level++) {
			List<Set<Object>> inner = List.of(new HashSet<>(Set.of("a")), new HashSet<>());
			outer.forEach((set) -> set.addAll(inner));
			outer = inner;
		}
		return root;
	}

	@ParameterizedTest
	@MethodSource("expensiveValues")
	void expensiveValuesAreNotRead(ByteString planted) {
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.decode(planted))
			.withMessageMatching("The value (could take too long|has a cycle|is nested too deeply|has a proxy).*");
	}

	@Test
	void expensiveValueIsNotWritten() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.encode(nestedSets()))
			.withMessageContaining("too long");
	}

	@Test
	void valueThatOverflowsTheStackIsNotWritten() {
		Box deep = Stream.iterate(new Box(""), Box::new).skip(100_000).findFirst().orElseThrow();
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.encode(deep))
			.withMessageContaining("nested too deeply");
	}

	@Test
	void valuesThatCouldHideObjectsFromTheEstimateAreNotRead() {
		// Any class but a record can write data of its own.
		byte[] record = this.codec.encode(new Box(1)).toByteArray();
		record[8 + Box.class.getName().length() + Long.BYTES] |= ObjectStreamConstants.SC_WRITE_METHOD;
		// The names of types decide whether bytes are objects or numbers.
		ByteString array = replaced(new Object[4], "\23[Ljava.lang.Object;", "\4[I[]");
		ByteString field = replaced(new Box(""), "\22Ljava/lang/Object;", "\1B");
		// The JDK ignores a further field, and still builds a hash table.
		ByteString set = replaced(Set.of("a"), "\1I\0\3tagxp\0\0\0\2", "\2I\0\3tagZ\0\1zxp\0\0\0\2\0");
		for (ByteString start : List.of(ByteString.copyFrom(record), array, field, set)) {
			ByteString forged = start.concat(ByteString.fromHex("78".repeat(12)));
			assertThatIllegalArgumentException().isThrownBy(() -> this.codec.decode(forged))
				.withCauseInstanceOf(StreamCorruptedException.class);
		}
	}

	private static ByteString replaced(Object value, String text, String replacement) {
		String bytes = new String(SerializationUtils.serialize(value), ISO_8859_1);
		return ByteString.copyFrom(bytes.replace(text, replacement), ISO_8859_1);
	}

	/** The JDK's URLs are equal if their hosts have the same address. */
	@Test
	void hostsOfUrlsAreNotLookedUp() throws MalformedURLException {
		List<String> texts = List.of("http://ann@localhost/a?b#c", "http://ann@127.0.0.1/a?b#c");
		List<URL> urls = List.of(URI.create(texts.get(0)).toURL(), URI.create(texts.get(1)).toURL());
		List<?> read = (List<?>) this.codec.decode(this.codec.encode(urls));
		assertThat(read).map(Object::toString).isEqualTo(texts);
		assertThat(read.get(0)).isNotEqualTo(read.get(1)).isEqualTo(urls.get(0));
	}

	@Test
	void causeThatIsNotAllowedIsKeptAsText() {
		Throwable cause = new NamingException("no directory").initCause(new IOException("refused"));
		Throwable read = (Throwable) this.codec.decode(this.codec.encode(new BadCredentialsException("wrong", cause)));
		assertThat(read).isInstanceOf(BadCredentialsException.class).hasRootCauseMessage("refused");
		assertThat(read).cause().isExactlyInstanceOf(RuntimeException.class).hasMessage(cause.toString());
	}

	private record Box(Object content) implements Serializable {
	}

	private static final class Entity implements Serializable {

		private static final long serialVersionUID = 1L;

		private final HashSet<Entity> others = new HashSet<>();

	}

	/** Has a set of objects that refer back to it. */
	private static final class Cart implements Serializable {

		private static final long serialVersionUID = 1L;

		private final HashSet<Object> lines = new HashSet<>();

		Cart(int size) {
			IntStream.range(0, size).forEach((i) -> this.lines.add(new Box(List.of(i, this))));
		}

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
