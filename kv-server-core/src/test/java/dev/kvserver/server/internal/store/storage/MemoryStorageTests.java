package dev.kvserver.server.internal.store.storage;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class MemoryStorageTests extends StorageContractTests {

	@Override
	Storage open() {
		return new MemoryStorage();
	}

	@Test
	void sizeReturnsToZeroWhenEverythingIsDeleted() {
		put(Bucket.KEY, "a", "1");
		put(Bucket.KEY, "a", "22");
		assertThat(storage().sizeBytes()).isPositive();
		try (WriteBatch batch = storage().newBatch()) {
			batch.delete(Bucket.KEY, bytes("a"));
			batch.delete(Bucket.KEY, bytes("a"));
			storage().write(batch);
		}
		assertThat(storage().sizeBytes()).isZero();
	}

	@Test
	@SuppressWarnings("NullAway") // makes the write fail
	void writeThatFailedHalfWayIsCompleted() {
		MemoryStorage storage = (MemoryStorage) storage();
		WriteBatch batch = storage.newBatch();
		batch.put(Bucket.KEY, bytes("a"), bytes("1"));
		batch.put(null, bytes("b"), bytes("2"));
		assertThatIllegalArgumentException().isThrownBy(() -> storage.write(batch));
		batch.clear();
		batch.put(Bucket.KEY, bytes("a"), bytes("1"));
		batch.put(Bucket.KEY, bytes("b"), bytes("2"));
		storage.resume();
		assertThat(storage.get(Bucket.KEY, bytes("b"))).isEqualTo(bytes("2"));
		put(Bucket.KEY, "c", "3");
		assertThat(storage.sizeBytes() % 3).as("the same for each of three entries").isZero();
		batch.clear();
		storage.resume();
		assertThat(storage.get(Bucket.KEY, bytes("c"))).isEqualTo(bytes("3"));
	}

}
