package dev.kvserver.sample;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * HTTP API for the flags. People can type {@code /api/flags/beta}. Programs must use
 * {@code /api/flags/?name=beta}, since clients and proxies would turn a name such as
 * {@code w/../beta} into the path of another flag.
 */
@RestController
@RequestMapping("/api/flags")
class FlagController {

	private final Flags flags;

	FlagController(Flags flags) {
		this.flags = flags;
	}

	@GetMapping
	List<Flag> list() {
		return this.flags.list();
	}

	@GetMapping("/{*path}")
	ResponseEntity<Flag> find(@PathVariable String path, @RequestParam(required = false) @Nullable String name) {
		return ResponseEntity.ofNullable(this.flags.find(flag(path, name)));
	}

	/** The request body is the flag's value. Without a body, the value is empty. */
	@PutMapping(path = "/{*path}", consumes = MediaType.TEXT_PLAIN_VALUE)
	Flag set(@PathVariable String path, @RequestParam(required = false) @Nullable String name,
			@RequestBody(required = false) @Nullable String body) {
		String flag = flag(path, name);
		String value = (body != null) ? body : "";
		return new Flag(flag, value, this.flags.set(flag, value));
	}

	/** Sets several flags. */
	@PostMapping
	ResponseEntity<Void> setAll(@RequestBody Map<String, @Nullable String> values) {
		return status(this.flags.setAll(values) ? HttpStatus.NO_CONTENT : HttpStatus.CONFLICT);
	}

	@DeleteMapping("/{*path}")
	ResponseEntity<Void> delete(@PathVariable String path, @RequestParam(required = false) @Nullable String name) {
		return status(this.flags.delete(flag(path, name)) ? HttpStatus.NO_CONTENT : HttpStatus.NOT_FOUND);
	}

	private static ResponseEntity<Void> status(HttpStatus status) {
		return ResponseEntity.status(status).build();
	}

	/** The leading slash of a path is not part of the name. */
	private static String flag(String path, @Nullable String name) {
		return (name != null) ? name : path.substring(Math.min(1, path.length()));
	}

}
