package dev.kvserver.reactive;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import reactor.blockhound.BlockHound;
import reactor.blockhound.BlockingMethod;
import reactor.core.scheduler.NonBlocking;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Fails a test in which a thread of Reactor has waited, or an event loop of a server
 * while it ran the application's interceptors. BlockHound is there before the first
 * request, so it also sees what is only done once. Its findings are collected, since an
 * exception could be swallowed.
 */
final class BlockingCalls implements BeforeAllCallback, AfterEachCallback {

	private static final Set<String> waits = ConcurrentHashMap.newKeySet();

	/** Only the first installation in a JVM has an effect. */
	@Override
	public void beforeAll(ExtensionContext context) {
		BlockHound.install((builder) -> builder.blockingMethodCallback(BlockingCalls::record));
	}

	private static void record(BlockingMethod method) {
		List<String> frames = StackWalker.getInstance().walk((stack) -> stack.map(Object::toString).toList());
		boolean watched = Thread.currentThread() instanceof NonBlocking || isInInterceptors(frames);
		if (watched && !isLockOfAnExecutor(frames)) {
			waits.add(frames.stream().limit(40).collect(Collectors.joining("\n", method + "\n", "\n")));
		}
	}

	/**
	 * A member's event loop may wait for the lock of its Raft node. It also writes a
	 * small proposal to its leader's socket if the socket's buffer has room for it.
	 */
	private static boolean isInInterceptors(List<String> frames) {
		return frames.stream().anyMatch((frame) -> frame.matches(".*\\.(GuardInterceptor|ObservedCall)\\b.*"))
				&& frames.stream().noneMatch((frame) -> frame.contains("jraft") || frame.contains("PeerOutput.send("));
	}

	/** The JDK's pools and timers hold a lock while they add a task to their queue. */
	private static boolean isLockOfAnExecutor(List<String> frames) {
		return IntStream.range(1, frames.size())
			.anyMatch((i) -> frames.get(i - 1).contains("ReentrantLock.lock(")
					&& frames.get(i).matches(".*java\\.util\\.concurrent\\.\\w*(Executor|Queue|Pool)\\b.*"));
	}

	/** Returns the stack traces of the waits so far, and forgets them. */
	static List<String> take() {
		List<String> found = List.copyOf(waits);
		found.forEach(waits::remove);
		return found;
	}

	@Override
	public void afterEach(ExtensionContext context) {
		assertThat(take()).isEmpty();
	}

}
