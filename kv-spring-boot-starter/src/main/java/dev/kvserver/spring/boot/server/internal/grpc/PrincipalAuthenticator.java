package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Objects;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.spring.boot.server.properties.PrincipalMapping;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.util.StringUtils;

/**
 * Maps the caller's principal to one of the server's users. The first matching entry
 * wins. A principal without an entry is not mapped, even if a user has the same name.
 * Requires Spring Security.
 */
final class PrincipalAuthenticator implements KvAuthenticator {

	static final String PROPERTY = "kv.server.auth.principals";

	private final AuthenticationTrustResolver trust = new AuthenticationTrustResolverImpl();

	private final List<PrincipalMapping> mappings;

	PrincipalAuthenticator(List<PrincipalMapping> mappings) {
		for (int i = 0; i < mappings.size(); i++) {
			PrincipalMapping mapping = mappings.get(i);
			if (StringUtils.hasText(mapping.getName()) == StringUtils.hasText(mapping.getAuthority())
					|| !StringUtils.hasText(mapping.getUser())) {
				throw new InvalidConfigurationPropertyValueException(PROPERTY + "[" + i + "].user", mapping.getUser(),
						"Each entry needs a 'user', and either a 'name' or an 'authority'.");
			}
		}
		this.mappings = List.copyOf(mappings);
	}

	@Override
	public @Nullable String user(ServerCall<?, ?> call, Metadata headers) {
		SecurityContext context = GrpcSecurity.SECURITY_CONTEXT_KEY.get();
		Authentication principal = (context != null) ? context.getAuthentication() : null;
		if (principal != null && this.trust.isAuthenticated(principal)) {
			for (PrincipalMapping mapping : this.mappings) {
				if (matches(mapping, principal)) {
					return mapping.getUser();
				}
			}
		}
		return null;
	}

	private static boolean matches(PrincipalMapping mapping, Authentication principal) {
		String name = mapping.getName();
		if (StringUtils.hasText(name)) {
			return name.equals(principal.getName());
		}
		return principal.getAuthorities()
			.stream()
			.anyMatch((granted) -> Objects.equals(granted.getAuthority(), mapping.getAuthority()));
	}

}
