package dev.kvserver.jdbc;

import dev.kvserver.server.ChangingTenants;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.RevocableAgents;
import org.junit.jupiter.api.Test;

/** Revoked agents and users at run time, on instances that share a database. */
class SharedRechecksTests extends OnPostgres {

	@Test
	void eachInstanceCutsOffItsOwnClients() {
		RevocableAgents agents = new RevocableAgents();
		for (int member = 0; member < 2; member++) {
			KvServer instance = startInstance((database, options) -> options.auth(RevocableAgents.AUTH));
			instance.listen(agents.extensions());
			agents.assertOnlyRevokedStreamsEnd(instance, this.cluster.channel(member), () -> {
			});
		}
	}

	@Test
	void changesOfUsersFailNoCallOnAnotherInstance() {
		KvServer first = startInstance((database, options) -> options.auth(RevocableAgents.AUTH));
		startInstance((database, options) -> options.auth(RevocableAgents.AUTH)).listen();
		ChangingTenants.assertAnotherTenantIsUndisturbed(first.admin(), this.cluster.channel(1));
	}

}
