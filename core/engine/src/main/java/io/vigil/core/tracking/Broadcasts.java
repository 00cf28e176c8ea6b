package io.vigil.core.tracking;

import io.vigil.core.base.ByteString;
import io.vigil.core.session.Session;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Prefixes that clients want to be told about, and the keys with each that have changed since. */
final class Broadcasts {
  private final NavigableMap<ByteString, Prefix> prefixes = new TreeMap<>();
  private boolean changed;

  /** One prefix: who wants it, and which keys were changed, each by which client last. */
  private static final class Prefix {
    final Set<Session> clients = new LinkedHashSet<>();
    final NavigableMap<ByteString, Session> changes = new TreeMap<>();
  }

  /** Told of the keys that one client is to hear of. */
  interface Receiver {
    void changed(Session client, List<ByteString> keys);
  }

  int size() {
    return prefixes.size();
  }

  Session firstClient() {
    return prefixes.isEmpty() ? null : prefixes.firstEntry().getValue().clients.iterator().next();
  }

  void add(ByteString prefix, Session client) {
    prefixes.computeIfAbsent(prefix, absent -> new Prefix()).clients.add(client);
  }

  void remove(ByteString prefix, Session client) {
    Prefix known = prefixes.get(prefix);
    known.clients.remove(client);
    if (known.clients.isEmpty()) {
      prefixes.remove(prefix);
    }
  }

  boolean hasChanges() {
    return changed;
  }

  /**
   * A key was changed by {@code writer}, null for nobody.
   *
   * @return true when it is the first since {@link #drain}
   */
  boolean collect(byte[] array, int offset, int length, Session writer) {
    ByteString key = null;
    for (Map.Entry<ByteString, Prefix> each : prefixes.entrySet()) {
      ByteString prefix = each.getKey();
      if (prefix.length() <= length && prefix.contentEquals(array, offset, prefix.length())) {
        key = key == null ? ByteString.copyOf(array, offset, length) : key;
        each.getValue().changes.put(key, writer);
      }
    }
    boolean first = key != null && !changed;
    changed |= key != null;
    return first;
  }

  /** Hands all changes over, prefix by prefix, and forgets them. */
  void drain(Receiver receiver) {
    changed = false;
    // Copies, since a client cut at its output limit leaves.
    for (Prefix prefix : List.copyOf(prefixes.values())) {
      if (prefix.changes.isEmpty()) {
        continue;
      }
      List<ByteString> all = List.copyOf(prefix.changes.keySet());
      for (Session client : List.copyOf(prefix.clients)) {
        List<ByteString> keys =
            client.cacheMode() != null && client.cacheMode().isNoLoop()
                ? byOthers(prefix, client)
                : all;
        if (client.cacheMode() != null && !keys.isEmpty()) {
          receiver.changed(client, keys);
        }
      }
      prefix.changes.clear();
    }
  }

  private static List<ByteString> byOthers(Prefix prefix, Session client) {
    List<ByteString> keys = new ArrayList<>();
    prefix.changes.forEach(
        (key, writer) -> {
          if (writer != client) {
            keys.add(key);
          }
        });
    return keys;
  }
}
