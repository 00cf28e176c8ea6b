package io.vigil.core.search.aggregate;

import io.vigil.core.base.SipHash;
import java.nio.ByteBuffer;

/** Numbers distinct keys in order of arrival. Linear hashing splits one bucket per new key. */
final class KeyNumbers {
  private static final int NONE = -1;

  private final SipHash hasher = new SipHash(0, 0);
  private final Meter meter;
  private final Records keys;
  private final Longs addresses;

  /** By key: its hash in the upper half, and the next key of its bucket. */
  private final Longs links;

  private final Longs buckets;

  KeyNumbers(Meter meter) {
    this.meter = meter;
    keys = new Records(meter);
    addresses = new Longs(meter);
    links = new Longs(meter);
    buckets = new Longs(meter);
    buckets.add(NONE);
  }

  int size() {
    return addresses.size();
  }

  ByteBuffer key(int number) {
    return keys.key(addresses.get(number));
  }

  /** Returns false if the key was known. */
  boolean add(Encoder key) {
    int before = size();
    return numberOf(key) == before;
  }

  /** Adds the key if it is new. */
  int numberOf(Encoder key) {
    int hash = (int) hasher.hash(key.array(), 0, key.length());
    for (int at = (int) buckets.get(bucketOf(hash)); at != NONE; at = (int) links.get(at)) {
      meter.work(1);
      if (hashOf(at) == hash && keys.compare(addresses.get(at), key) == 0) {
        return at;
      }
    }
    meter.work(6);
    int number = size();
    addresses.add(keys.add(key, key.length()));
    links.add(0);
    link(number, hash);
    split();
    return number;
  }

  private int hashOf(int number) {
    return (int) (links.get(number) >>> Integer.SIZE);
  }

  private int bucketOf(int hash) {
    int half = Integer.highestOneBit(buckets.size());
    int bucket = hash & 2 * half - 1;
    return bucket < buckets.size() ? bucket : bucket - half;
  }

  private void link(int number, int hash) {
    int bucket = bucketOf(hash);
    links.set(number, (long) hash << Integer.SIZE | buckets.get(bucket) & 0xffffffffL);
    buckets.set(bucket, number);
  }

  private void split() {
    int bucket = buckets.size() - Integer.highestOneBit(buckets.size());
    int at = (int) buckets.get(bucket);
    buckets.set(bucket, NONE);
    buckets.add(NONE);
    while (at != NONE) {
      int next = (int) links.get(at);
      link(at, hashOf(at));
      at = next;
    }
  }
}
