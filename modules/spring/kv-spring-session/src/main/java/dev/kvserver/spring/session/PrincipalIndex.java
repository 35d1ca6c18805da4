package dev.kvserver.spring.session;

import java.util.Map;

import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.IndexResolver;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.Session;

/**
 * The index of sessions by their principal. Spring Session's servlet and reactive APIs
 * have different names for it, and for the attribute that sets the principal. Both are
 * accepted, since applications of both kinds can share sessions.
 */
final class PrincipalIndex implements IndexResolver<Session> {

	private static final String SERVLET = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

	private static final String REACTIVE = ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

	private final IndexResolver<Session> servlet = new PrincipalNameIndexResolver<>();

	static boolean hasName(String name) {
		return name.equals(SERVLET) || name.equals(REACTIVE);
	}

	/**
	 * Returns the name under which an index is stored. Both names of the principal index
	 * map to the servlet name.
	 */
	static String storedName(String name) {
		return hasName(name) ? SERVLET : name;
	}

	@Override
	public Map<String, String> resolveIndexesFor(Session session) {
		return (session.getAttribute(REACTIVE) instanceof String principal) ? Map.of(REACTIVE, principal)
				: this.servlet.resolveIndexesFor(session);
	}

}
