package io.vigil.core.session;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Sequences;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/**
 * The keys that clients WATCH, per database. A change of a key marks its watchers: their EXEC
 * answers null. A key that had already expired when it was watched counts as absent, so that its
 * removal changes nothing for its watcher.
 */
public final class Watches {
  private static final int OVERHEAD_BYTES = 240;

  private final List<Map<ByteString, Map<ClientState, Watched>>> databases = new ArrayList<>();
  private int watched;

  /** One key of one client. */
  static final class Watched {
    final int database;
    final ByteString key;
    final ClientState client;

    /** Bytes of memory that this one and those before it take, of the same client. */
    final long bytesSoFar;

    boolean expired;

    Watched(int database, ByteString key, ClientState client, boolean expired) {
      this.database = database;
      this.key = key;
      this.client = client;
      this.bytesSoFar = memoryBytes(client.watched()) + key.length() + OVERHEAD_BYTES;
      this.expired = expired;
    }
  }

  /** Looks at keys without touching them. */
  public interface Keys {
    /** True when the key is stored, expired or not. */
    boolean isStored(int database, ByteString key);

    /** True when the key is stored and its deadline has passed. */
    boolean isExpired(int database, ByteString key);
  }

  /** Bytes of memory that what a client watches takes: asked for after every command. */
  static long memoryBytes(List<Watched> watched) {
    return watched.isEmpty() ? 0 : Sequences.last(watched).bytesSoFar;
  }

  private Map<ByteString, Map<ClientState, Watched>> of(int database) {
    while (databases.size() <= database) {
      databases.add(new HashMap<>());
    }
    return databases.get(database);
  }

  /** Lets {@code client} watch a key; {@code expired} says that its deadline has passed already. */
  public void watch(ClientState client, int database, ByteString key, boolean expired) {
    Map<ClientState, Watched> watchers =
        of(database).computeIfAbsent(key, absent -> new LinkedHashMap<>(2));
    if (watchers.containsKey(client)) {
      return;
    }
    Watched watch = new Watched(database, key, client, expired);
    client.watched().add(watch);
    watchers.put(client, watch);
    watched++;
  }

  /** Forgets all that {@code client} watches; its mark stays. */
  public void unwatchAll(ClientState client) {
    if (!client.isWatching()) {
      return;
    }
    for (Watched watch : client.watched()) {
      Map<ByteString, Map<ClientState, Watched>> keys = of(watch.database);
      Map<ClientState, Watched> watchers = keys.get(watch.key);
      watchers.remove(client);
      if (watchers.isEmpty()) {
        keys.remove(watch.key);
      }
      watched--;
    }
    client.watched().clear();
  }

  /** True when a key that {@code client} watches has expired since. */
  public boolean hasExpired(ClientState client, Keys keys) {
    if (!client.isWatching()) {
      return false;
    }
    for (Watched watch : client.watched()) {
      if (!watch.expired && keys.isExpired(watch.database, watch.key)) {
        return true;
      }
    }
    return false;
  }

  /** Shows each key that {@code client} watches, with its database. */
  public static void forEach(ClientState client, ObjIntConsumer<ByteString> visitor) {
    client.watched().forEach(watch -> visitor.accept(watch.key, watch.database));
  }

  /** The number of distinct watched keys. */
  public int keyCount() {
    return databases.stream().mapToInt(Map::size).sum();
  }

  /** True when nobody watches anything: the usual case, which must cost nothing. */
  public boolean isEmpty() {
    return watched == 0;
  }

  /** A key was changed or removed. */
  public void touch(int database, byte[] array, int offset, int length, Keys keys) {
    if (watched == 0) {
      return;
    }
    touch(database, ByteString.copyOf(array, offset, length), keys);
  }

  /** A key was changed or removed. */
  public void touch(int database, ByteString key, Keys keys) {
    if (watched == 0) {
      return;
    }
    Map<ClientState, Watched> watchers = of(database).get(key);
    if (watchers == null) {
      return;
    }
    for (Watched watch : List.copyOf(watchers.values())) {
      if (watch.expired) {
        if (!keys.isStored(database, key)) {
          watch.expired = false;
          continue;
        }
        break;
      }
      watch.client.markDirty();
      unwatchAll(watch.client);
    }
  }

  /**
   * A whole database is about to be emptied, or replaced by what stands in {@code replacement} (-1
   * for nothing): every watched key that exists in either is touched.
   */
  public void touchDatabase(int database, int replacement, Keys keys) {
    if (watched == 0) {
      return;
    }
    for (Map.Entry<ByteString, Map<ClientState, Watched>> entry : of(database).entrySet()) {
      ByteString key = entry.getKey();
      boolean here = keys.isStored(database, key);
      boolean there = replacement >= 0 && keys.isStored(replacement, key);
      if (here || there) {
        boolean expiredThere = there && keys.isExpired(replacement, key);
        for (Watched watch : entry.getValue().values()) {
          touchReplaced(watch, here, there, expiredThere);
        }
      }
    }
  }

  private static void touchReplaced(
      Watched watch, boolean here, boolean there, boolean expiredThere) {
    if (watch.expired && !there) {
      watch.expired = false;
    } else if (watch.expired && expiredThere) {
      return;
    } else if (!watch.expired && !here && expiredThere) {
      watch.expired = true;
    } else {
      watch.client.markDirty();
    }
  }
}
