package com.example.orders;

import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.OrderColumn;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import org.hibernate.Hibernate;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.ParamDef;
import org.hibernate.type.SqlTypes;

/** Entities with the mappings that applications have. */
final class Mappings {

	static final Class<?>[] TYPES = { Customer.class, Company.class, Profile.class, Invoice.class, Line.class,
			Price.class, Slot.class, Rate.class, Cached.class, Document.class };

	private Mappings() {
	}

	@Entity(name = "Customer")
	@Inheritance(strategy = InheritanceType.JOINED)
	static class Customer {

		@Id
		@GeneratedValue
		Long id;

		@Version
		int version;

		String name = "old";

		Instant created = Instant.ofEpochSecond(1_000, 123_456_789);

		@Column(precision = 10, scale = 2)
		BigDecimal credit = new BigDecimal("1.006");

		@Convert(converter = SettingsConverter.class)
		Settings settings = new Settings("old");

		byte[] logo = { 1 };

		@Embedded
		Address address = new Address();

		@OneToOne(mappedBy = "customer")
		Profile profile;

		@ElementCollection
		Map<String, Integer> points = new HashMap<>();

		@ElementCollection(fetch = FetchType.EAGER)
		@OrderColumn
		List<Phone> phones = new ArrayList<>();

		@Transient
		String greeting;

		@PostLoad
		void greet() {
			this.greeting = "Hello, " + this.name;
		}

		String name() {
			return this.name;
		}

	}

	@Entity(name = "Company")
	static class Company extends Customer {

		int employees;

	}

	@Entity(name = "Profile")
	static class Profile {

		@Id
		@GeneratedValue
		Long id;

		@OneToOne
		Customer customer;

	}

	@Embeddable
	static class Address {

		String city = "old";

		@ManyToOne(fetch = FetchType.LAZY)
		Customer landlord;

		@ElementCollection
		Set<String> doors = new HashSet<>();

	}

	@Embeddable
	record Phone(String digits) {
	}

	/** Has no {@code equals} method. */
	static class Settings {

		String theme;

		Settings(String theme) {
			this.theme = theme;
		}

	}

	public static class SettingsConverter implements AttributeConverter<Settings, String> {

		@Override
		public String convertToDatabaseColumn(Settings settings) {
			return settings.theme;
		}

		@Override
		public Settings convertToEntityAttribute(String theme) {
			return new Settings(theme);
		}

	}

	@Entity(name = "Invoice")
	@FilterDef(name = "large", parameters = @ParamDef(name = "least", type = Integer.class))
	static class Invoice {

		@Id
		@GeneratedValue(strategy = GenerationType.IDENTITY)
		Long id;

		int total;

		@ManyToOne
		Customer customer;

		@OneToMany(mappedBy = "invoice", cascade = CascadeType.ALL, orphanRemoval = true)
		@Filter(name = "large", condition = "amount >= :least")
		List<Line> lines = new ArrayList<>();

		@ManyToMany
		Set<Customer> readers = new HashSet<>();

		Line addLine(int amount) {
			Line line = new Line();
			line.invoice = this;
			line.amount = amount;
			this.lines.add(line);
			return line;
		}

	}

	@Entity(name = "Line")
	static class Line {

		@Id
		@GeneratedValue
		Long id;

		int amount;

		@ManyToOne(cascade = { CascadeType.DETACH, CascadeType.REFRESH })
		Invoice invoice;

	}

	@Embeddable
	record PriceId(String item, String country) implements Serializable {
	}

	@Entity(name = "Price")
	static class Price {

		@EmbeddedId
		PriceId id;

		int cents;

	}

	record SlotId(Long invoice, int place) implements Serializable {
	}

	@Entity(name = "Slot")
	@IdClass(SlotId.class)
	static class Slot {

		@Id
		@ManyToOne
		Invoice invoice;

		@Id
		int place;

		int taken;

	}

	/** Has the same text in columns of several kinds. */
	@Entity(name = "Document")
	static class Document {

		@Id
		@GeneratedValue
		Long id;

		Blob scan = Hibernate.getLobHelper().createBlob(new byte[] { '-' });

		Clob transcript = Hibernate.getLobHelper().createClob("-");

		@Lob
		String text = "-";

		@JdbcTypeCode(SqlTypes.JSON)
		Map<String, String> labels = new HashMap<>(Map.of("text", "-"));

		@JdbcTypeCode(SqlTypes.JSON)
		Summary summary = new Summary();

		String[] words = { "-" };

		List<String> parts = new ArrayList<>(List.of("-"));

		List<String> contents() {
			try {
				return List.of(new String(this.scan.getBytes(1, (int) this.scan.length()), StandardCharsets.UTF_8),
						this.transcript.getSubString(1, (int) this.transcript.length()), this.text,
						this.labels.get("text"), this.summary.text, this.words[0], String.join("", this.parts));
			}
			catch (SQLException ex) {
				throw new IllegalStateException(ex);
			}
		}

		void append(String suffix) {
			List<String> contents = contents();
			writeBlob(contents.get(0) + suffix);
			writeClob(contents.get(1) + suffix);
			this.text += suffix;
			this.labels.merge("text", suffix, String::concat);
			this.summary.text += suffix;
			this.words[0] += suffix;
			this.parts.add(suffix);
		}

		void writeBlob(String content) {
			this.scan = Hibernate.getLobHelper().createBlob(content.getBytes(StandardCharsets.UTF_8));
		}

		void writeClob(String content) {
			this.transcript = Hibernate.getLobHelper().createClob(content);
		}

	}

	/** Has no {@code equals} method. */
	public static class Summary {

		public String text = "-";

	}

	@Entity(name = "Rate")
	@Immutable
	static class Rate {

		@Id
		@GeneratedValue
		Long id;

		int points;

	}

	@Entity(name = "Cached")
	@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
	static class Cached {

		@Id
		@GeneratedValue
		Long id;

		int hits;

	}

}
