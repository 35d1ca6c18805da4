package dev.kvserver.server.internal.shared.report;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The memory plan of a server and its use. All sizes are in bytes.
 *
 * @param heap the maximum heap of the JVM
 * @param total the part of it that the server may use, which is the sum of the limits
 * @param shares the shares that this server has
 */
public record KvMemoryStatus(long heap, long total, List<Share> shares) {

	/**
	 * One share of the plan.
	 *
	 * @param name its name, such as {@code data} or {@code peer-requests}
	 * @param limit its size
	 * @param used what is in use, without cached values; {@code null} for queues and
	 * buffers whose use is not measured
	 */
	public record Share(String name, long limit, @Nullable Long used) {

	}

}
