package io.vigil.core.keyspace;

import java.util.List;

/**
 * What the keyspace tells the rest of the node about keys that came or went without a command that
 * says so. Called after the fact; must not change the keyspace.
 */
public interface Effects {
  /** Nobody listens. */
  Effects NONE = new Effects() { // a lambda here would be linked at each start of a server
        @Override
        public void expired(int database, byte[] key) {}
      };

  /**
   * A key has been deleted because its deadline passed, by a lookup or by the active cycle:
   * propagate DEL or UNLINK, emit the {@code expired} event, touch watched keys.
   *
   * @param key a copy, the receiver's to keep
   */
  void expired(int database, byte[] key);

  /**
   * Fields of a hash have been removed because their deadlines passed: propagate HDEL, emit {@code
   * hexpired}, touch watched keys.
   *
   * @param key a copy, the receiver's to keep, as are the fields
   * @param all true when no field was left, and the key is gone: emit {@code del}
   */
  default void fieldsExpired(int database, byte[] key, List<byte[]> fields, boolean all) {}

  /**
   * The one call before the fact, where {@link KeyspaceSettings#hasEventStreams} asks for it: a key
   * is about to be deleted or to expire, or a field of it.
   *
   * @param event the one that usually follows; null for a stream that is overwritten
   * @param fieldValue null for the whole key
   */
  default void removing(Database database, long record, String event, Item fieldValue) {}

  /** An event stream has lost entries that a consumer group had not acknowledged. */
  default void entriesLost(byte[] key, long entries) {}

  /** True if the entries of so many events wait that further expiries should come later. */
  default boolean isStepFull() {
    return false;
  }

  /**
   * A key has been deleted to make room: propagate DEL or UNLINK, emit the {@code evicted} event,
   * touch watched keys.
   *
   * @param key an array that holds the key's bytes for the time of the call
   */
  default void evicted(int database, byte[] key, int offset, int length) {}

  /**
   * Keys have been deleted because their hash slot is another node's: propagate DEL, touch watched
   * keys, emit no event.
   *
   * @param keys copies, all of one slot, in a list that is valid during the call
   */
  default void disowned(int database, List<byte[]> keys) {}

  /**
   * A key has come to be, where {@link KeyspaceSettings#tellsNewKeys} asks for it: emit the event
   * {@code new}. Its value may not be complete yet.
   *
   * @param key a copy, the receiver's to keep
   */
  default void created(int database, byte[] key) {}

  /**
   * A key that a command reads is not there, where {@link KeyspaceSettings#tellsMisses} asks for
   * it: emit the event {@code keymiss}.
   *
   * @param key an array that holds the key's bytes for the time of the call
   */
  default void missed(int database, byte[] key, int offset, int length) {}
}
