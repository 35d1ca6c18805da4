package dev.kvserver.server.internal.engine.runtime;

import java.util.List;

import dev.kvserver.server.internal.support.loop.Agent;

/**
 * What a {@link ServerProvider} has started.
 *
 * @param server serves the calls
 * @param status reports the state
 * @param supervision the agents for the thread that replaces engines, in the order in
 * which they run
 */
public record StartedServer(StoreServer server, StatusSource status, List<Agent> supervision) {

}
