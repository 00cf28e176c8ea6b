package io.vigil.core.transcript;

import java.util.ArrayList;
import java.util.List;

/** Redis or Vigil, with a clock that moves only on request. Strings have one byte per character. */
interface Server {
  long START_MS = 1_700_000_001_000L;
  int CLIENTS = 6;
  List<String> COUNTERS =
      List.of(
          "rdb_changes_since_last_save",
          "keyspace_hits",
          "keyspace_misses",
          "expired_keys",
          "expired_subkeys");

  /** Returns the reply, after any pushed messages, or an empty string if the client is blocked. */
  String call(int client, String... command);

  /** The replies to commands that do not block. */
  default List<String> pipeline(int client, List<String[]> commands) {
    List<String> replies = new ArrayList<>();
    commands.forEach(command -> replies.add(call(client, command)));
    return replies;
  }

  /** The reply to a blocked client, or an empty string if it still waits. */
  String poll(int client);

  /** The values of {@link #COUNTERS}. */
  long[] counters();

  /** What has been propagated since the last call of this method. */
  String takeEffects();

  /** Deletes all keys. */
  void clear();

  void advanceMs(long ms);
}
