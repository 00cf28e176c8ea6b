package io.vigil.core.sort;

import io.vigil.core.base.KeySlot;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.type.hash.HashValues;
import java.util.Arrays;
import java.util.List;

/**
 * Where SORT takes from what belongs to an element, for BY and GET:
 *
 * <pre>
 *   #                  the element itself
 *   weight:*           the string at the key that has the element in the place of the first star
 *   object:*->field    a field of the hash at such a key
 *   nothing            no star: nothing
 * </pre>
 *
 * <p>A zero byte ends the part of a pattern in which the star and the arrow are looked for, as it
 * does in Redis.
 */
final class SortPattern {
  private static final int NONE = -1;

  private final byte[] pattern;
  private final boolean self;
  private final int star;
  private final int suffixEnd;
  private final byte[] field;

  /** The fields of all patterns of the command, which expire together. */
  private final List<byte[]> commandFields;

  SortPattern(byte[] pattern, List<byte[]> commandFields) {
    this.pattern = pattern;
    int end = textEnd(pattern);
    self = end == 1 && pattern[0] == '#';
    star = self ? NONE : indexOf((byte) '*', pattern, end);
    int arrow = star == NONE ? NONE : arrow(pattern, star + 1, end);
    suffixEnd = arrow == NONE ? pattern.length : arrow;
    field = arrow == NONE ? null : Arrays.copyOfRange(pattern, arrow + 2, pattern.length);
    this.commandFields = commandFields;
    if (field != null) {
      commandFields.add(field);
    }
  }

  /** Where a text ends for C: at its first zero byte. */
  static int textEnd(byte[] text) {
    int zero = indexOf((byte) 0, text, text.length);
    return zero == NONE ? text.length : zero;
  }

  private static int indexOf(byte wanted, byte[] text, int end) {
    for (int i = 0; i < end; i++) {
      if (text[i] == wanted) {
        return i;
      }
    }
    return NONE;
  }

  /** The first "->", if a field follows it. */
  private static int arrow(byte[] text, int from, int end) {
    for (int i = from; i + 1 < end; i++) {
      if (text[i] == '-' && text[i + 1] == '>') {
        return i + 2 < end ? i : NONE;
      }
    }
    return NONE;
  }

  /** True when an element stands for something else than itself in it. */
  boolean hasStar() {
    return star != NONE;
  }

  /** True if it reads no key, or has a hash tag of {@code slot} before the star. */
  boolean staysInSlot(int slot) {
    return star == NONE || KeySlot.ofPrefix(pattern, star) == slot;
  }

  /** What belongs to an element, or null. */
  byte[] valueOf(DataInvocation call, byte[] element) {
    if (self) {
      return element;
    }
    long record = lookup(call, element);
    if (record == 0) {
      return null;
    }
    if (field == null) {
      return call.strings().bytes(record);
    }
    Item value = fieldOf(call, record);
    return value == null ? null : value.bytes();
  }

  /** Answers what belongs to an element, or nil. */
  void writeTo(DataInvocation call, byte[] element) {
    if (self) {
      call.reply().bulk(element);
      return;
    }
    long record = lookup(call, element);
    if (record == 0) {
      call.reply().nil();
    } else if (field == null) {
      call.strings().writeBulk(record, call.reply().output());
    } else {
      Item value = fieldOf(call, record);
      if (value == null) {
        call.reply().nil();
      } else {
        value.writeTo(call.reply());
      }
    }
  }

  /**
   * The field of a hash, or null. One that is due leaves first: replicas, which sort by themselves,
   * must not find it either.
   */
  private Item fieldOf(DataInvocation call, long record) {
    HashValues hashes = HashValues.of(call.database());
    if (hashes.isExpired(record, field)) {
      hashes.expire(record, commandFields);
      return null;
    }
    return hashes.get(record, field, 0, field.length);
  }

  /** The record that an element leads to, or 0 where there is none or it is of another type. */
  private long lookup(DataInvocation call, byte[] element) {
    if (star == NONE) {
      return 0;
    }
    int suffix = suffixEnd - star - 1;
    byte[] key = new byte[star + element.length + suffix];
    System.arraycopy(pattern, 0, key, 0, star);
    System.arraycopy(element, 0, key, star, element.length);
    System.arraycopy(pattern, star + 1, key, star + element.length, suffix);
    long record = call.database().lookupRead(key, 0, key.length);
    ValueType wanted = field == null ? ValueType.STRING : HashValues.TYPE;
    return record == 0 || call.database().type(record) != wanted ? 0 : record;
  }
}
