package io.vigil.core.type.hash;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.type.DocumentType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Hashes as documents of a search index. */
final class HashDocuments implements DocumentType {
  @Override
  public Path path(String text) {
    byte[] field = text.getBytes(ISO_8859_1);
    return new Path() {
      @Override
      public boolean isSingle() {
        return true;
      }

      @Override
      public boolean read(Database database, long record, Sink sink) {
        Item value = HashValues.of(database).stored(record, field);
        if (value != null) {
          sink.reserve(value.length());
          sink.string(value.bytes());
        }
        return value != null;
      }

      @Override
      public boolean isExpired(Database database, long record) {
        return HashValues.of(database).isExpired(record, field);
      }

      @Override
      public String text(DataInvocation call, Database database, long record) {
        Item value = HashValues.of(database).get(record, field, 0, field.length);
        if (value == null) {
          return null;
        }
        call.requireBuffer(3 * value.length());
        return new String(value.bytes(), ISO_8859_1);
      }
    };
  }

  @Override
  public List<String> content(DataInvocation call, Database database, long record) {
    HashValues hashes = HashValues.of(database);
    if (hashes.isSmall(record)) {
      List<String> content = new ArrayList<>();
      hashes.walkLive(record, ItemParts.BOTH, item -> content.add(textOf(item)));
      return content;
    }
    call.requireBuffer(3 * database.usage().memoryUsageBytes(record) + 160 * hashes.count(record));
    // A table's order differs between nodes.
    Map<String, String> sorted = new TreeMap<>();
    long cursor = 0;
    do {
      cursor =
          hashes.scan(
              record, cursor, 1000, (name, value) -> sorted.put(textOf(name), textOf(value)));
    } while (cursor != 0);
    return sorted.entrySet().stream()
        .flatMap(each -> Stream.of(each.getKey(), each.getValue()))
        .toList();
  }

  private static String textOf(Item item) {
    return new String(item.bytes(), ISO_8859_1);
  }
}
