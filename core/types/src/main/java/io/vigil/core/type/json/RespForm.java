package io.vigil.core.type.json;

import io.vigil.core.base.RedisVersion;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;

/** The ways to reply with a value as RESP types instead of JSON text. */
enum RespForm {
  /** JSON.RESP: a container is an array that starts with its bracket. */
  TAGGED,

  /** {@code FORMAT EXPAND}: RESP3's own types throughout. */
  EXPAND,

  /** {@code FORMAT EXPAND1}: strings and containers stay JSON text. */
  EXPAND1;

  static final CommandError NEEDS_RESP3 =
      new CommandError("ERR FORMAT argument is not supported on RESP2");

  /** The form that a FORMAT option names; null for {@code textName}, which stands for JSON text. */
  static RespForm named(String name, String textName) {
    if (name.equals(textName)) {
      return null;
    }
    if (!name.equals("EXPAND") && !name.equals("EXPAND1")) {
      throw new CommandError("ERR wrong reply format");
    }
    return valueOf(name);
  }

  /** True if this form replies with the value's JSON text, which the caller prints. */
  boolean isText(Value value) {
    return this == EXPAND1 && (value.kind() == Kind.STRING || value.kind().isContainer());
  }

  void write(Value value, ReplyWriter reply) {
    switch (value.kind()) {
      case NULL -> reply.nil();
      case BOOLEAN -> {
        if (this == TAGGED) {
          reply.simple(value.isTrue() ? "true" : "false");
        } else {
          reply.bool(value.isTrue());
        }
      }
      case INTEGER, NUMBER -> {
        if (value.isLong()) {
          reply.integer(value.integer());
        } else {
          reply.doubleValue(value.real(), RedisVersion.V8);
        }
      }
      case STRING -> writeString(value, reply);
      case OBJECT, ARRAY -> writeContainer(value, reply);
    }
  }

  static void writeString(Value string, ReplyWriter reply) {
    reply.bulkHeader(string.length());
    for (int i = 0; i < string.runs(); i++) {
      reply.raw(string.runArray(i), string.runStart(i), string.runEnd(i) - string.runStart(i));
    }
    reply.crlf();
  }

  private void writeContainer(Value container, ReplyWriter reply) {
    boolean object = container.kind() == Kind.OBJECT;
    if (this == TAGGED) {
      reply.array(1 + (object ? 2L : 1L) * container.length());
      reply.simple(object ? "{" : "[");
    } else if (object) {
      reply.map(container.length());
    } else {
      reply.array(container.length());
    }
    for (Value entry = container.first(); entry != null; entry = entry.next()) {
      if (object) {
        writeString(entry.name(), reply);
      }
      write(entry, reply);
    }
  }
}
