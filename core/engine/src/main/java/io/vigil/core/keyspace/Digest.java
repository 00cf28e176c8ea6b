package io.vigil.core.keyspace;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.Sha1;
import java.util.Arrays;

/**
 * The digest of data that DEBUG DIGEST prints, bit for bit as Redis 7.0 or 8.8 computes it, so that
 * a data set can be compared with one of a Redis. Two ways to add bytes to a digest of 20 bytes:
 *
 * <pre>
 *   combine   digest = digest xor SHA1(bytes)              order does not matter
 *   mix       digest = SHA1(digest xor SHA1(bytes))        order matters
 *
 *   key       mix key, mix type as 4 bytes big-endian, mix value, combine "!!expire!!" if it has a deadline
 *   whole     for each database that is not empty: mix number as 4 bytes big-endian, combine the digest of each key
 * </pre>
 */
public final class Digest {
  private final Sha1 sha = new Sha1();
  private final byte[] value = new byte[Sha1.DIGEST_BYTES];
  private final byte[] sum = new byte[Sha1.DIGEST_BYTES];
  private final byte[] piece = new byte[1024];
  private Digest nested;

  private Digest() {}

  static byte[] ofKeyspace(Keyspace keyspace) {
    Digest whole = new Digest();
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      Database database = keyspace.database(i);
      if (database.size() > 0) {
        whole.mixNumber(i);
        database.keys().forEach(record -> whole.combineKey(database, record));
      }
    }
    return whole.value;
  }

  /** The digest of the value and TTL of one key, for DEBUG DIGEST-VALUE. */
  static byte[] ofValue(Database database, long record) {
    return new Digest().mixValue(database, record).value;
  }

  /** The digest of a collection, without what depends on the server that has built it. */
  public static byte[] ofContent(Database database, long record) {
    Digest digest = new Digest();
    database.collections(database.type(record)).digestContent(record, digest);
    return digest.value;
  }

  private void combineKey(Database database, long record) {
    combine(nested().feed(database.key(record)).mix().mixValue(database, record));
  }

  private Digest mixValue(Database database, long record) {
    ValueType type = database.type(record);
    mixNumber(type.code());
    if (type == ValueType.STRING) {
      mix(new Item().stringValue(database.records(), record));
    } else {
      database.collections(type).digest(record, this);
    }
    return database.deadlineMs(record) == Database.NO_DEADLINE ? this : combine("!!expire!!");
  }

  /** An empty digest for one element, valid until the next call. */
  public Digest nested() {
    if (nested == null) {
      nested = new Digest();
    }
    Arrays.fill(nested.value, (byte) 0);
    return nested;
  }

  public Digest mix(Item item) {
    return feed(item).mix();
  }

  public Digest mix(String text) {
    return feed(Ascii.bytes(text)).mix();
  }

  private Digest mix() {
    combine().feed(value);
    sha.digest(value, 0);
    return this;
  }

  private void mixNumber(int n) {
    feed(new byte[] {(byte) (n >>> 24), (byte) (n >>> 16), (byte) (n >>> 8), (byte) n}).mix();
  }

  public Digest combine(Item item) {
    return feed(item).combine();
  }

  public Digest combine(String text) {
    return feed(Ascii.bytes(text)).combine();
  }

  public Digest combine(Digest other) {
    return feed(other.value).combine();
  }

  private Digest combine() {
    sha.digest(sum, 0);
    for (int i = 0; i < value.length; i++) {
      value[i] ^= sum[i];
    }
    return this;
  }

  private Digest feed(byte[] bytes) {
    sha.update(bytes, 0, bytes.length);
    return this;
  }

  private Digest feed(Item item) {
    long length = item.length();
    for (long at = 0; at < length; at += piece.length) {
      int part = (int) Math.min(piece.length, length - at);
      item.copy(at, piece, 0, part);
      sha.update(piece, 0, part);
    }
    return this;
  }
}
