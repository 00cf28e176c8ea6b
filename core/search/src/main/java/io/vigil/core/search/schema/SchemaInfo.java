package io.vigil.core.search.schema;

import io.vigil.core.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The part of FT.INFO that describes the definition. */
public final class SchemaInfo {
  private SchemaInfo() {}

  /** How many pairs {@link #write} and {@link #writeStopwords} write. */
  public static int pairs(Schema schema) {
    return schema.customStopwords() == null ? 4 : 5;
  }

  public static void write(ReplyWriter out, Schema schema) {
    pair(out, "index_name", schema.name());
    out.simple("index_options");
    out.emptyArray();
    out.simple("index_definition");
    out.map(schema.analysis().isChinese() ? 5 : 4);
    pair(out, "key_type", schema.isJson() ? "JSON" : "HASH");
    list(out, "prefixes", schema.prefixes());
    if (schema.analysis().isChinese()) {
      pair(out, "default_language", "chinese");
    }
    out.simple("default_score");
    out.doubleValue(schema.defaultScore());
    pair(out, "indexes_all", "false");
    out.simple("attributes");
    out.array(schema.fields().size());
    for (Field field : schema.fields()) {
      field(out, field);
    }
  }

  public static void writeStopwords(ReplyWriter out, Schema schema) {
    if (schema.customStopwords() != null) {
      list(out, "stopwords_list", schema.customStopwords());
    }
  }

  private static void field(ReplyWriter out, Field field) {
    List<String> flags = new ArrayList<>();
    for (Field.Option option : Field.Option.values()) {
      if (field.has(option)) {
        flags.add(option.name());
      }
    }
    int pairs =
        switch (field.type()) {
          case TEXT, TAG -> 4;
          case NUMERIC, GEO -> 3;
          case VECTOR -> field.vector().isHnsw() ? 10 : 7;
        };
    if (out.protocol() == 2) {
      out.array(2L * pairs + flags.size());
    } else {
      out.map(pairs + 1L);
    }
    pair(out, "identifier", field.path());
    pair(out, "attribute", field.name());
    pair(out, "type", field.type().name());
    if (field.type() == Field.Type.TEXT) {
      out.simple("WEIGHT");
      out.doubleValue(field.weight());
    } else if (field.type() == Field.Type.TAG) {
      pair(out, "SEPARATOR", field.separator() == 0 ? "" : String.valueOf(field.separator()));
    } else if (field.type() == Field.Type.VECTOR) {
      vector(out, field.vector());
    }
    if (out.protocol() == 2) {
      flags.forEach(out::simple);
    } else {
      list(out, "flags", flags);
    }
  }

  private static void vector(ReplyWriter out, Field.Vector vector) {
    pair(out, "algorithm", vector.isHnsw() ? "HNSW" : "FLAT");
    pair(out, "data_type", vector.type().name());
    out.simpleField("dim", vector.dimension());
    pair(out, "distance_metric", vector.metric().name());
    if (vector.isHnsw()) {
      out.simpleField("M", vector.m());
      out.simpleField("ef_construction", vector.efConstruction());
      out.simpleField("ef_runtime", vector.efRuntime());
    }
  }

  private static void pair(ReplyWriter out, String name, String value) {
    out.simple(name);
    text(out, value);
  }

  private static void list(ReplyWriter out, String name, Collection<String> values) {
    out.simple(name);
    out.array(values.size());
    values.forEach(value -> text(out, value));
  }

  /** Redis sends simple strings, which cannot hold a line break. */
  private static void text(ReplyWriter out, String value) {
    if (value.indexOf('\r') < 0 && value.indexOf('\n') < 0) {
      out.simple(value);
    } else {
      out.bulk(value);
    }
  }
}
