package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class JRaftThreadsTests {

	@Test
	void tasksAreNotRejectedWhileAllThreadsAreBusy(@TempDir Path directory)
			throws InterruptedException, ExecutionException {
		CompletableFuture<Boolean> released = new CompletableFuture<>();
		List<Future<?>> tasks = new ArrayList<>();
		try (ToyCluster cluster = new ToyCluster(directory, 1)) {
			String group = cluster.leader().node().jraft().getGroupId();
			try {
				for (int i = 0; i <= Utils.MAX_CLOSURE_EXECUTOR_POOL_SIZE; i++) {
					tasks.add(ThreadPoolsFactory.runInThread(group, released::join));
				}
			}
			finally {
				released.complete(true);
			}
			for (Future<?> task : tasks) {
				task.get();
			}
		}
	}

}
