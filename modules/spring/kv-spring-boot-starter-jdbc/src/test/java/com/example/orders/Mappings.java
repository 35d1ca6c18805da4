package com.example.orders;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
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
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Version;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.type.SqlTypes;

/** Entities with the mappings that applications have. */
final class Mappings {

	static final List<Class<?>> TYPES = List.of(Seat.class, Customer.class, Company.class, Invoice.class, Line.class,
			Price.class, Slot.class, Cached.class, Document.class, Coupon.class, Report.class);

	static final List<Supplier<Counted>> COUNTED = List.of(Seat::new, Company::new, Invoice::new, Price::new, Slot::new,
			Cached::new, Document::new, Coupon::new);

	private Mappings() {
	}

	/** Counts the requests that have changed it. */
	@MappedSuperclass
	abstract static class Counted {

		String tag = UUID.randomUUID().toString();

		int hits;

		void add() {
			this.hits++;
		}

		/** Describes everything that {@link #add()} changes. */
		String state() {
			return "hits=" + this.hits;
		}

	}

	@Entity(name = "Seat")
	static class Seat extends Counted {

		@Id
		@GeneratedValue
		long id;

		@Version
		int version;

		@Override
		String state() {
			return super.state() + ", version=" + this.version;
		}

		@Override
		public String toString() {
			return "Seat " + this.id;
		}

	}

	@Entity(name = "Customer")
	@Inheritance(strategy = InheritanceType.JOINED)
	static class Customer extends Counted {

		@Id
		@GeneratedValue
		Long id;

		String country;

		@Convert(converter = SettingsConverter.class)
		Settings settings = new Settings("-");

		@PostLoad
		void applyDefaults() {
			this.country = (this.country != null) ? this.country : "unknown";
		}

	}

	@Entity(name = "Company")
	static class Company extends Customer {

		@ElementCollection(fetch = FetchType.EAGER)
		Map<String, Integer> points = new HashMap<>();

		@Override
		void add() {
			super.add();
			this.points.merge("total", 1, Integer::sum);
			this.settings.theme += "+";
		}

		@Override
		String state() {
			return super.state() + ", " + List.of(this.country, this.points, this.settings.theme);
		}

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
	static class Invoice extends Counted {

		@Id
		@GeneratedValue(strategy = GenerationType.IDENTITY)
		Long id;

		@OneToMany(mappedBy = "invoice", cascade = CascadeType.ALL, orphanRemoval = true)
		List<Line> lines = new ArrayList<>();

		@Override
		void add() {
			super.add();
			Line line = new Line();
			line.invoice = this;
			line.amount = this.lines.size();
			this.lines.add(line);
		}

		@Override
		String state() {
			return super.state() + ", " + this.lines.stream().map((line) -> line.amount).sorted().toList();
		}

	}

	@Entity(name = "Line")
	static class Line {

		@Id
		@GeneratedValue
		Long id;

		int amount;

		@ManyToOne
		Invoice invoice;

	}

	@Embeddable
	record PriceId(String item, String country) implements Serializable {
	}

	@Entity(name = "Price")
	static class Price extends Counted {

		@EmbeddedId
		PriceId id = new PriceId(UUID.randomUUID().toString(), "de");

	}

	record SlotId(String room, int place) implements Serializable {
	}

	@Entity(name = "Slot")
	@IdClass(SlotId.class)
	static class Slot extends Counted {

		@Id
		String room = UUID.randomUUID().toString();

		@Id
		int place = 1;

	}

	/** Each instance has a second-level cache of its own. */
	@Entity(name = "Cached")
	@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
	static class Cached extends Counted {

		@Id
		@GeneratedValue
		Long id;

	}

	@Entity(name = "Document")
	static class Document extends Counted {

		@Id
		@GeneratedValue
		Long id;

		@Lob
		String body = "-";

		@JdbcTypeCode(SqlTypes.JSON)
		Map<String, String> labels = new HashMap<>(Map.of("text", "-"));

		@Override
		void add() {
			super.add();
			this.body += "+";
			this.labels.merge("text", "+", String::concat);
		}

		@Override
		String state() {
			return super.state() + ", " + List.of(this.body, this.labels);
		}

	}

	@Entity(name = "Coupon")
	@SQLRestriction("deleted = 0")
	static class Coupon extends Counted {

		@Id
		@GeneratedValue
		Long id;

		int deleted;

	}

	/** The result of a native query, which is not in this entity's table. */
	@Entity(name = "Report")
	static class Report {

		@Id
		Long id;

	}

}
