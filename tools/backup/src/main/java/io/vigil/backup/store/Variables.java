package io.vigil.backup.store;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Environment variables, of which a blank one counts as unset. */
record Variables(Map<String, String> environment) {
  Optional<String> first(String... names) {
    return Stream.of(names)
        .map(environment::get)
        .filter(value -> value != null && !value.isBlank())
        .map(String::strip)
        .findFirst();
  }
}
