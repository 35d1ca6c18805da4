package dev.kvserver.spring.session;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Sort;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.authority.SimpleGrantedAuthority;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.oauth2.core.oidc.OidcIdToken;
import org.springframework.security.oauth2.core.oidc.user.DefaultOidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUser;
import org.springframework.security.oauth2.core.oidc.user.OidcUserAuthority;
import org.springframework.security.web.authentication.preauth.PreAuthenticatedAuthenticationToken;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The codec of the starter is tested here, where Spring's session attributes are. */
class KvSerializationTests {

	private final KvSerialization codec = new KvSerialization(getClass().getClassLoader());

	@Test
	void anySerializableValueIsStored() throws MalformedURLException {
		List<Object> values = List.of(openIdLogin(), new File("a"), new X500Principal("CN=ann"), ImmutableList.of(1, 2),
				JsonMapper.shared().readTree("{\"a\":[1]}"), new CopyOnWriteArraySet<>(Set.of(1)),
				new PageImpl<>(List.of(1), PageRequest.of(2, 1, Sort.by("name")), 10));
		assertThat(values)
			.allSatisfy((value) -> assertThat(this.codec.decode(this.codec.encode(value))).isEqualTo(value));
	}

	@Test
	void tokenWithACertificateIsStored() throws GeneralSecurityException {
		TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
		trust.init((KeyStore) null);
		Object certificate = ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()[0];
		Object token = new PreAuthenticatedAuthenticationToken("ann", certificate, List.of());
		assertThat(this.codec.decode(this.codec.encode(token))).isEqualTo(token);
	}

	@Test
	void proxyIsStored() {
		Object proxy = new ProxyFactory(new ArrayList<>(List.of("a"))).getProxy();
		assertThat(this.codec.decode(this.codec.encode(proxy))).hasToString("[a]");
	}

	@Test
	void adviceNamesThePartThatIsNotSerializable() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.codec.encode(List.of(Optional.empty())))
			.withMessageContaining("Make java.util.Optional Serializable");
	}

	@Test
	void missingClassIsNamed() {
		ByteString bytes = this.codec.encode(Sort.by("name"));
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new KvSerialization(ClassLoader.getPlatformClassLoader()).decode(bytes))
			.withMessageContaining(Sort.class.getName());
	}

	private static Object openIdLogin() throws MalformedURLException {
		OidcIdToken token = OidcIdToken.withTokenValue("token")
			.subject("ann")
			.claim("iss", URI.create("https://127.0.0.1").toURL())
			.audience(List.of("shop"))
			.issuedAt(Instant.EPOCH)
			.build();
		OidcUser user = new DefaultOidcUser(List.of(new OidcUserAuthority(token), new SimpleGrantedAuthority("a")),
				token);
		return new SecurityContextImpl(
				UsernamePasswordAuthenticationToken.authenticated(user, null, user.getAuthorities()));
	}

}
