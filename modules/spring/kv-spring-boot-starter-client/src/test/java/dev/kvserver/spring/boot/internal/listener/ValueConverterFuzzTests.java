package dev.kvserver.spring.boot.internal.listener;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;
import org.springframework.util.unit.DataSize;

import dev.kvserver.testing.DecoderFuzzing;

import static org.assertj.core.api.Assertions.assertThat;

/** The simple values that listeners take, which Spring converts from text. */
class ValueConverterFuzzTests extends DecoderFuzzing {

	private static final List<Class<?>> TYPES = List.of(Long.class, Double.class, BigInteger.class, BigDecimal.class,
			Boolean.class, DayOfWeek.class, Duration.class, Period.class, Instant.class, DataSize.class, Locale.class,
			UUID.class, URI.class);

	private final ApplicationValueConverter converter = new ApplicationValueConverter(
			ApplicationConversionService.getSharedInstance(), null);

	@Override
	protected List<ByteString> samples() {
		return Stream
			.of("12", "0x1f", "1.5e3", "true", "monday", "10s", "PT1M", "1y2m", "2030-01-01T00:00:00Z", "10MB", "de_DE",
					new UUID(1, 2).toString(), "http://localhost/a?b")
			.map(ByteString::copyFromUtf8)
			.toList();
	}

	@Override
	protected Stream<ByteString> attacks() {
		return Stream.of("9", "a_", "a-").map((part) -> text(part.repeat(MAX_VALUE_BYTES / part.length())));
	}

	@Override
	protected void decode(ByteString value) {
		for (Class<?> type : TYPES) {
			try {
				this.converter.convert(value, type);
			}
			catch (ConversionException | IllegalArgumentException ex) {
				assertThat(String.valueOf(ex.getMessage()).length()).isLessThan(100_000);
			}
		}
	}

}
