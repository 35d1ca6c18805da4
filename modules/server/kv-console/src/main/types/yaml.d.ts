/** A value as data/yaml.js reads it. A comment of JSDoc cannot declare a recursive type. */
type YamlValue = string | null | YamlValue[] | Map<string, YamlValue>;

/** The method "onError" of the library's Composer, which its declarations hide. */
type YamlErrorHandler =
	(source: number | number[] | { offset: number }, code: string, message: string, warning?: boolean) => void;
