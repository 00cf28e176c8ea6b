package io.vigil.core.search.syntax;

import static io.vigil.core.search.schema.SearchErrors.arguments;
import static io.vigil.core.search.schema.SearchErrors.brief;
import static io.vigil.core.search.syntax.Attributes.integer;
import static io.vigil.core.search.syntax.Attributes.nonNegative;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.search.schema.Field;
import io.vigil.core.search.schema.Schema;
import io.vigil.core.search.schema.SchemaParser;
import io.vigil.core.search.syntax.Lexer.Kind;
import io.vigil.core.search.syntax.Lexer.Token;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Parses the KNN and VECTOR_RANGE clauses of a query, and validates their attributes. */
final class VectorClauses {
  private static final String DISTANCE_NAME = "YIELD_DISTANCE_AS";

  private final Lexer lexer;
  private final Schema schema;
  private final Set<String> distanceNames = new HashSet<>();

  VectorClauses(Lexer lexer, Schema schema) {
    this.lexer = lexer;
    this.schema = schema;
  }

  /** Parses {@code [KNN k @field $vector ...]} and its attributes. */
  Query nearest(Query filter) {
    lexer.expect("[");
    lexer.requireDialect2(lexer.peek());
    if (!lexer.peek().isKeyword("KNN")) {
      throw Lexer.error("Syntax error: Expecting Vector Similarity command", lexer.peek());
    }
    lexer.take();
    int k = (int) Math.min(Integer.MAX_VALUE, integer("K", lexer.takeValue(), 0, Long.MAX_VALUE));
    Token name = lexer.expect(Kind.FIELD);
    int field = schema.indexOf(Lexer.unescape(name.text()));
    if (field < 0 || schema.fields().get(field).type() != Field.Type.VECTOR) {
      throw Lexer.error(field < 0 ? "Unknown field" : "Expected a VECTOR field", name);
    }
    Query.Vector vector = vector(field);
    Map<String, String> attributes = new TreeMap<>();
    while (!lexer.accept("]")) {
      String option = lexer.expect(Kind.WORD).text().toUpperCase(Locale.ROOT);
      Attributes.put(attributes, option.equals("AS") ? DISTANCE_NAME : option, lexer.takeValue());
    }
    if (lexer.accept("=>")) {
      Attributes.read(lexer, attributes);
    }
    int ef = 0;
    String distanceName = "__" + schema.fields().get(field).name() + "_score";
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      String option = attribute.getKey();
      String value = attribute.getValue();
      switch (option) {
        case DISTANCE_NAME -> distanceName = value;
        case "EF_RUNTIME" -> ef = (int) integer(option, value, 1, SchemaParser.MAX_EF_RUNTIME);
        // Hints for Redis's planner, which do not change the answer.
        case "BATCH_SIZE" -> integer(option, value, 1, Long.MAX_VALUE);
        case "HYBRID_POLICY" -> requirePolicy(value);
        case "EPSILON", "SHARD_K_RATIO", "WEIGHT" -> nonNegative(option, value);
        default -> throw arguments("Invalid option for KNN: " + brief(option));
      }
    }
    return new Query.Nearest(filter, field, vector, k, ef, claim(distanceName));
  }

  private static void requirePolicy(String policy) {
    if (!policy.equalsIgnoreCase("BATCHES") && !policy.equalsIgnoreCase("ADHOC_BF")) {
      throw arguments("invalid hybrid policy was given");
    }
  }

  /** Parses {@code VECTOR_RANGE radius $vector}. */
  Query range(int field) {
    lexer.take();
    double radius = lexer.takeNumber();
    if (radius < 0) {
      throw arguments("Error parsing vector similarity query: negative radius given");
    }
    return new Query.VectorRange(field, vector(field), radius, null);
  }

  /** Applies and removes the attributes that only a range has. */
  Query withAttributes(Query.VectorRange range, Map<String, String> attributes) {
    String epsilon = attributes.remove("EPSILON");
    if (epsilon != null) {
      nonNegative("EPSILON", epsilon);
    }
    String name = attributes.remove(DISTANCE_NAME);
    return name == null
        ? range
        : new Query.VectorRange(range.field(), range.vector(), range.radius(), claim(name));
  }

  private String claim(String name) {
    if (schema.indexOf(name) >= 0) {
      throw arguments("Property `" + brief(name) + "` already exists in schema");
    }
    if (!distanceNames.add(name)) {
      throw arguments("Property `" + brief(name) + "` specified more than once");
    }
    return name;
  }

  private Query.Vector vector(int field) {
    String blob = lexer.raw(lexer.expect(Kind.PARAMETER));
    Field.Vector options = schema.fields().get(field).vector();
    if (blob.length() != options.bytes()) {
      throw arguments(
          "Error parsing vector similarity query: query vector blob size ("
              + blob.length()
              + ") does not match index's expected size ("
              + options.bytes()
              + ").");
    }
    byte[] components = blob.getBytes(ISO_8859_1);
    if (!options.type().isFinite(components)) {
      throw arguments("Error parsing vector similarity query: a component is not finite");
    }
    return new Query.Vector(components);
  }
}
