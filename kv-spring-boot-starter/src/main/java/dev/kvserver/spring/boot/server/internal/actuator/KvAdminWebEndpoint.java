package dev.kvserver.spring.boot.server.internal.actuator;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.server.KvAdmin;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvMember;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * The endpoint {@code kvadmin}, which offers the {@link KvAdmin}. A request that the
 * cluster refuses gets status 400, and one that it cannot serve now 503, both with the
 * text of the error.
 */
@WebEndpoint(id = "kvadmin", defaultAccess = Access.NONE)
public final class KvAdminWebEndpoint {

	private final KvServer server;

	/** Throws if the current request is refused. */
	private final Runnable requestCheck;

	public KvAdminWebEndpoint(KvServer server, Runnable requestCheck) {
		this.server = server;
		this.requestCheck = requestCheck;
	}

	/**
	 * Lists the members. Blocks.
	 * @return the members
	 */
	@ReadOperation
	public WebEndpointResponse<Map<String, Object>> members() {
		this.requestCheck.run();
		return respond(() -> Map.of("members",
				this.server.admin().members().stream().map(KvAdminWebEndpoint::describe).toList()));
	}

	/**
	 * Runs an operation. Blocks until it is done.
	 * @param operation {@code remove}, {@code promote}, {@code move-leader},
	 * {@code compact}, {@code defragment}, {@code disarm} or {@code backup}
	 * @param member the name or id of a member, for operations that need one
	 * @param revision the oldest revision to keep, which {@code compact} needs
	 * @return the result; status 404 for another operation
	 */
	@WriteOperation
	public WebEndpointResponse<Map<String, Object>> run(@Selector String operation, @Nullable String member,
			@Nullable Long revision) {
		this.requestCheck.run();
		KvAdmin admin = this.server.admin();
		String named = Objects.requireNonNullElse(member, "");
		return switch (operation) {
			case "remove" -> respond(() -> removed(admin.remove(named)));
			case "promote" -> respond(() -> Map.of("promoted", Long.toHexString(admin.promote(named))));
			case "move-leader" -> respond(() -> Map.of("leader", Long.toHexString(admin.moveLeader(named))));
			case "compact" -> compact(admin, revision);
			case "defragment" -> respond(() -> Map.of("defragmented", Long.toHexString(admin.defragment(named))));
			case "disarm" ->
				respond(() -> Map.of("disarmed", admin.disarm().stream().map(KvAdminWebEndpoint::describe).toList()));
			case "backup" -> respond(() -> Map.of("archivedRevision", admin.backUp()));
			default -> error(WebEndpointResponse.STATUS_NOT_FOUND,
					"The operations are remove, promote, move-leader, compact, defragment, disarm and backup");
		};
	}

	private Map<String, Object> removed(long id) {
		Map<String, Object> result = new LinkedHashMap<>(Map.of("removed", Long.toHexString(id)));
		if (this.server.cluster() != null) {
			result.put("note", "If this instance should vote, it sets its data aside and joins as a new member. "
					+ "To have fewer members, lower 'kv.cluster.size'");
		}
		return result;
	}

	/** The revision has no default, since the Actuator ignores a misspelled field. */
	private static WebEndpointResponse<Map<String, Object>> compact(KvAdmin admin, @Nullable Long revision) {
		if (revision == null) {
			return error(WebEndpointResponse.STATUS_BAD_REQUEST, "Set 'revision' to the oldest revision to keep");
		}
		return respond(() -> {
			admin.compact(revision);
			return Map.of("compacted", revision);
		});
	}

	private static Map<String, Object> describe(KvMember member) {
		Map<String, Object> fields = new LinkedHashMap<>();
		fields.put("id", Long.toHexString(member.id()));
		fields.put("name", member.name());
		fields.put("leader", member.leader());
		fields.put("learner", member.learner());
		fields.put("peerUrls", member.peerUrls());
		fields.put("clientUrls", member.clientUrls());
		return fields;
	}

	private static Map<String, Object> describe(AlarmMember alarm) {
		return Map.of("member", Long.toHexString(alarm.getMemberID()), "alarm", alarm.getAlarm().name());
	}

	private static WebEndpointResponse<Map<String, Object>> respond(Supplier<Map<String, Object>> operation) {
		try {
			return new WebEndpointResponse<>(operation.get());
		}
		catch (KvException ex) {
			// etcd has no proper code for this refusal.
			boolean refused = !ex.isOutcomeUnknown()
					|| (ex instanceof EtcdException known && known.error() == EtcdError.MEMBER_NOT_ENOUGH_STARTED);
			return error(
					refused ? WebEndpointResponse.STATUS_BAD_REQUEST : WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE,
					String.valueOf(ex.getMessage()));
		}
	}

	private static WebEndpointResponse<Map<String, Object>> error(int status, String text) {
		return new WebEndpointResponse<>(Map.of("error", text), status);
	}

}
