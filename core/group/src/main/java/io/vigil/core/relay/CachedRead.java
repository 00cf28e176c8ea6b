package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** The commands that a near cache answers, and the ids of its entries. MGET has one per key. */
public enum CachedRead {
  GET,
  MGET,
  HGET,
  HMGET,
  HGETALL;

  /** Larger requests and replies are not cached. */
  public static final int MAX_BYTES = 256 * 1024;

  /** No entry is used for longer, so that the primary can forget who has its key. */
  public static final long MAX_AGE_MS = 10_000;

  /** The most hits of one entry that a {@link Frame#CACHE_USE} reports. */
  public static final int MAX_REPORTED_HITS = 256;

  /** Keys are hashed into this many buckets wherever a collision only costs a hit. */
  public static final int BUCKETS = 1 << 14;

  private static final CachedRead[] ALL = values();

  /** Null unless it is such a command, and all its keys have one of the prefixes. */
  public static CachedRead of(Arguments command, List<ByteString> prefixes) {
    CachedRead read = command.count() < 2 ? null : command.constant(0, ALL);
    if (read == null || command.totalBytes() > MAX_BYTES) {
      return null;
    }
    for (int key = 1; key <= read.keyCount(command); key++) {
      if (!hasPrefix(command, key, prefixes)) {
        return null;
      }
    }
    return read;
  }

  public static boolean hasPrefix(Arguments command, int key, List<ByteString> prefixes) {
    return hasPrefix(command.array(key), command.offset(key), command.length(key), prefixes);
  }

  public static boolean hasPrefix(byte[] key, int offset, int length, List<ByteString> prefixes) {
    for (ByteString prefix : prefixes) {
      if (prefix.length() <= length && prefix.contentEquals(key, offset, prefix.length())) {
        return true;
      }
    }
    return false;
  }

  public static int bucket(byte[] key) {
    return (Arrays.hashCode(key) * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(BUCKETS - 1);
  }

  /** What a reply depends on besides its command. A user's name has no space. */
  public static ByteString scope(String user, int database, boolean resp3) {
    return ByteString.of(user + " " + database + (resp3 ? " 3" : " 2"));
  }

  /** The database in a {@link #scope}. */
  static int databaseOf(ByteString scope) {
    byte[] text = scope.array();
    int database = 0;
    for (int at = text.length - 3, weight = 1; at >= 0 && text[at] != ' '; at--, weight *= 10) {
      database += (text[at] - '0') * weight;
    }
    return database;
  }

  /** The keys are the arguments from 1 up to this one. */
  public int keyCount(Arguments command) {
    return this == MGET ? command.count() - 1 : 1;
  }

  public ByteString id(ByteString scope, Arguments command, int key) {
    int end = this == MGET ? key + 1 : command.count();
    int length = scope.length() + 1;
    for (int i = key; i < end; i++) {
      length += Integer.BYTES + command.length(i);
    }
    ByteBuffer id = ByteBuffer.allocate(length).put(scope.array()).put((byte) ordinal());
    for (int i = key; i < end; i++) {
      id.putInt(command.length(i)).put(command.array(i), command.offset(i), command.length(i));
    }
    return ByteString.wrap(id.array());
  }
}
