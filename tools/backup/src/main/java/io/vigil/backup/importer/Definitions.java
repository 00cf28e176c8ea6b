package io.vigil.backup.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.rdb.RdbException;
import io.vigil.core.search.index.RecordReader;
import io.vigil.core.search.schema.Omission;
import io.vigil.core.search.schema.RedisDefinitions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Function libraries, search indexes and aliases, of which each shard of a cluster has a copy. */
final class Definitions {
  private static final Pattern NAME = Pattern.compile("(?i)\\sname=(\\S+)");

  /** The commands that create them, in order, by a description such as "the index x". */
  final Map<String, List<String>> commands = new LinkedHashMap<>();

  void addLibrary(byte[] source) throws RdbException {
    String code = new String(source, ISO_8859_1);
    Matcher name = NAME.matcher(code);
    add("the library " + (name.find() ? name.group(1) : ""), List.of("FUNCTION", "LOAD", code));
  }

  boolean hasLibrary(String code) {
    return commands.containsValue(List.of("FUNCTION", "LOAD", code));
  }

  void addIndexes(byte[] record) throws RdbException {
    List<Omission> omissions = new ArrayList<>();
    for (RedisDefinitions.Definition each : RecordReader.definitions(record, omissions::add)) {
      add("the index " + each.schema().name(), each.schema().toArguments());
      for (String alias : each.aliases()) {
        add("the alias " + alias, List.of("FT.ALIASADD", alias, each.schema().name()));
      }
    }
    if (!omissions.isEmpty()) {
      throw RdbException.corrupt("Vigil cannot hold the search " + omissions.getFirst().text());
    }
  }

  boolean hasIndexes() {
    return commands.values().stream().anyMatch(each -> each.getFirst().equals("FT.CREATE"));
  }

  private void add(String subject, List<String> command) throws RdbException {
    if (!commands.computeIfAbsent(subject, any -> command).equals(command)) {
      throw RdbException.corrupt(subject + " differs from that of another shard");
    }
  }

  Set<String> differencesFrom(Definitions other) {
    Set<String> subjects = new TreeSet<>(commands.keySet());
    subjects.addAll(other.commands.keySet());
    subjects.removeIf(each -> Objects.equals(commands.get(each), other.commands.get(each)));
    return subjects;
  }
}
