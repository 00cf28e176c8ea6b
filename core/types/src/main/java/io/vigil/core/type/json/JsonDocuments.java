package io.vigil.core.type.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.type.DocumentType;
import java.util.List;

/** JSON values as documents of a search index. */
final class JsonDocuments implements DocumentType {
  private record Selector(JsonPath path) implements Path {
    @Override
    public boolean isSingle() {
      return path.isStatic();
    }

    @Override
    public boolean read(Database database, long record, Sink sink) {
      boolean found = false;
      for (Value value : path.find(JsonValues.of(database).root(record), Budget.forEstimate())) {
        found |= value.kind() != Kind.NULL;
        if (value.kind() == Kind.ARRAY) {
          for (Value element = value.first(); element != null; element = element.next()) {
            pass(element, sink);
          }
        } else {
          pass(value, sink);
        }
      }
      return found;
    }

    @Override
    public String text(DataInvocation call, Database database, long record) {
      Budget budget = new Budget(call);
      List<Value> found = path.find(JsonValues.of(database).root(record), budget);
      Value value = found.isEmpty() ? null : found.get(0);
      return switch (value == null ? Kind.NULL : value.kind()) {
        case NULL -> null;
        case BOOLEAN -> value.isTrue() ? "1" : "0";
        case STRING -> {
          budget.reserve(3L * value.length());
          yield new String(value.text(), ISO_8859_1);
        }
        default -> print(value, budget);
      };
    }
  }

  @Override
  public Path path(String text) {
    JsonPath path = PathParser.parseOrNull(Arguments.of(text), 0);
    return path == null ? null : new Selector(path);
  }

  @Override
  public List<String> content(DataInvocation call, Database database, long record) {
    return List.of("$", print(JsonValues.of(database).root(record), new Budget(call)));
  }

  private static void pass(Value value, Sink sink) {
    switch (value.kind()) {
      case NULL -> {}
      case BOOLEAN -> sink.bool(value.isTrue());
      case INTEGER, NUMBER -> sink.number(value.real());
      case STRING -> {
        sink.reserve(value.length());
        sink.string(value.text());
      }
      case OBJECT, ARRAY -> sink.container();
    }
  }

  private static String print(Value value, Budget budget) {
    Buffer out = new Buffer(budget, 128);
    new JsonPrinter(out, JsonPrinter.Style.COMPACT).value(value);
    budget.reserve(2L * out.size);
    return new String(out.array, 0, out.size, ISO_8859_1);
  }
}
