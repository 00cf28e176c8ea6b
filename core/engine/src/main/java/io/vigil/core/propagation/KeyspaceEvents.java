package io.vigil.core.propagation;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.KeySlot;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.pubsub.PubSub;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Events on keys as messages: {@code __keyspace@0__:key} says the event, {@code
 * __keyevent@0__:event} says the key.
 */
public final class KeyspaceEvents {
  private final PubSub pubSub;
  private int classes;

  /** Null unless a move is writing to these slots of {@link #mutedDatabase}. */
  private BitSet mutedSlots;

  private int mutedDatabase;

  /** Null outside a group. */
  private Recorder recorder;

  /** Takes every event of a write, since a subscriber may be on its way from another node. */
  @FunctionalInterface
  public interface Recorder {
    void record(int database, byte[] channel, byte[] message, int offset, int length);
  }

  public KeyspaceEvents(PubSub pubSub) {
    this.pubSub = pubSub;
  }

  /** Chooses the classes to publish, as a set of {@link NotifyClass} masks. */
  public void classes(int mask) {
    classes = mask;
  }

  public void recorder(Recorder value) {
    recorder = value;
  }

  /** Drops the events of these slots, until the next call; null drops none. */
  public void mute(int database, BitSet slots) {
    mutedDatabase = database;
    mutedSlots = slots;
  }

  /** Publishes an event, when its class was chosen. */
  public void event(
      NotifyClass type, String event, int database, byte[] key, int offset, int length) {
    if ((classes & type.mask()) == 0 || (recorder == null && !pubSub.hasListeners())) {
      return;
    }
    if (mutedSlots != null
        && database == mutedDatabase
        && mutedSlots.get(KeySlot.of(key, offset, length))) {
      return;
    }
    byte[] word = event.getBytes(StandardCharsets.ISO_8859_1);
    if ((classes & NotifyClass.KEYSPACE.mask()) != 0) {
      byte[] name = channel("__keyspace@", database, key, offset, length);
      publish(type, database, name, word, 0, word.length);
    }
    if ((classes & NotifyClass.KEYEVENT.mask()) != 0) {
      byte[] name = channel("__keyevent@", database, word, 0, word.length);
      publish(type, database, name, key, offset, length);
    }
  }

  private void publish(
      NotifyClass type, int database, byte[] channel, byte[] message, int offset, int length) {
    pubSub.publish(ByteString.wrap(channel), message, offset, length);
    if (recorder != null && type != NotifyClass.KEY_MISS) {
      recorder.record(database, channel, message, offset, length);
    }
  }

  private static byte[] channel(
      String prefix, int database, byte[] suffix, int offset, int length) {
    byte[] head = (prefix + database + "__:").getBytes(StandardCharsets.ISO_8859_1);
    byte[] name = Arrays.copyOf(head, head.length + length);
    System.arraycopy(suffix, offset, name, head.length, length);
    return name;
  }
}
