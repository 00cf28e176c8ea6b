package io.vigil.core.type.json;

/** The types of JSON values, as JSON.TYPE distinguishes them. */
enum Kind {
  NULL("null"),
  BOOLEAN("boolean"),
  INTEGER("integer"),
  NUMBER("number"),
  STRING("string"),
  OBJECT("object"),
  ARRAY("array");

  final String wireName;

  Kind(String wireName) {
    this.wireName = wireName;
  }

  boolean isNumeric() {
    return this == INTEGER || this == NUMBER;
  }

  boolean isContainer() {
    return this == OBJECT || this == ARRAY;
  }
}
