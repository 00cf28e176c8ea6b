package io.vigil.core.script;

import io.vigil.core.base.SnapshotMap;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Libraries, and their functions by name: no two have one of the same name in any case. */
public final class LibrarySet {
  private final Map<String, Library> libraries = new LinkedHashMap<>();
  private final Map<String, Library.Function> functions = new LinkedHashMap<>();
  private SnapshotMap<byte[]> sourcesByName = SnapshotMap.empty();
  private long bytes;

  LibrarySet() {}

  Iterable<Library> libraries() {
    return libraries.values();
  }

  Library library(String name) {
    return libraries.get(name);
  }

  Library.Function function(String name) {
    return functions.get(lower(name));
  }

  /** The sources of all libraries. */
  public List<byte[]> sources() {
    List<byte[]> sources = new ArrayList<>();
    libraries.values().forEach(library -> sources.add(library.source()));
    return sources;
  }

  /** The same by the libraries' names, without a copy. */
  public SnapshotMap<byte[]> sourcesByName() {
    return sourcesByName;
  }

  int libraryCount() {
    return libraries.size();
  }

  int functionCount() {
    return functions.size();
  }

  /** The functions of all libraries as Lua knows them. */
  Iterator<Object> code() {
    return functions.values().stream().<Object>map(Library.Function::code).iterator();
  }

  /** Bytes of sources and names. */
  long bytes() {
    return bytes;
  }

  void remove(Library library) {
    libraries.remove(library.name());
    sourcesByName = sourcesByName.with(library.name(), null);
    library.functions().keySet().forEach(name -> functions.remove(lower(name)));
    bytes -= library.source().length + library.name().length();
  }

  private void put(Library library) {
    libraries.put(library.name(), library);
    sourcesByName = sourcesByName.with(library.name(), library.source());
    library.functions().forEach((name, function) -> functions.put(lower(name), function));
    bytes += library.source().length + library.name().length();
  }

  /** Adds a library in place of {@code old}, which may be null; nothing changes on an error. */
  void replace(Library old, Library library) {
    LibrarySet one = new LibrarySet();
    one.put(library);
    join(one, old != null);
  }

  /** Adds all of another set; nothing changes on an error. */
  void join(LibrarySet other, boolean replacing) {
    List<Library> replaced = new ArrayList<>();
    for (Library library : other.libraries.values()) {
      Library old = libraries.get(library.name());
      if (old != null && !replacing) {
        throw new CommandError("ERR Library " + library.name() + " already exists");
      }
      if (old != null) {
        replaced.add(old);
      }
    }
    exchange(replaced, other);
  }

  /** Adds all of another set in place of these libraries; nothing changes on an error. */
  void exchange(List<Library> replaced, LibrarySet other) {
    replaced.forEach(this::remove);
    for (Library.Function function : other.functions.values()) {
      if (functions.containsKey(lower(function.name()))) {
        replaced.forEach(this::put);
        throw new CommandError("ERR Function " + function.name() + " already exists");
      }
    }
    other.libraries.values().forEach(this::put);
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
