package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.script.LoadedScripts;
import java.util.ArrayList;
import java.util.List;

/**
 * A script with which Redisson renews many locks, run once for each lock. Redisson only logs a
 * CROSSSLOT error, so its locks would expire while they are held. These scripts treat each lock on
 * its own and return one element for it, so the split changes no result.
 */
public final class LockRenewal extends Fanout {
  private static final int FIRST_KEY = 3;
  private static final int DIGEST_BYTES = 40;

  /** Each takes the keys of all locks, then the TTL, and then the holders of each lock. */
  private enum Script {
    LOCKS("6a3d31570dc6f4b0bd32bcdc8e75667747c6f635", 220, 1, false),
    READ_LOCKS_OF_3("1affef780a01e1406cb1968c62918f618d10d6a3", 596, 2, false),
    READ_LOCKS_OF_4("38d2b478dfbe264ab67c221b7e4be62245f00ba0", 574, 2, true);

    final String digest;
    final int sourceBytes;
    final int keysPerLock;

    /** A number precedes each lock's holders. Otherwise a lock has one. */
    final boolean countsHolders;

    Script(String digest, int sourceBytes, int keysPerLock, boolean countsHolders) {
      this.digest = digest;
      this.sourceBytes = sourceBytes;
      this.keysPerLock = keysPerLock;
      this.countsHolders = countsHolders;
    }

    /** Every script call passes here, so the lengths are compared first. */
    boolean isIn(Arguments eval) {
      return eval.length(1) == DIGEST_BYTES
          ? eval.byteAt(1, 0) == digest.charAt(0) && eval.text(1).equals(digest)
          : eval.length(1) == sourceBytes && LoadedScripts.digest(eval, 1).equals(digest);
    }
  }

  private static final List<Script> SCRIPTS = List.of(Script.values());

  private final int keysPerLock;

  /** Where the holders of each lock start, and last where they all end. */
  private final List<Integer> holders;

  /** By lock; null until answered. */
  private final byte[][] replies;

  private LockRenewal(
      RoutedClient client, Request request, int keysPerLock, List<Integer> holders) {
    super(client, request);
    this.keysPerLock = keysPerLock;
    this.holders = holders;
    replies = new byte[holders.size() - 1][];
  }

  /** True for an EVAL or EVALSHA of one of these scripts. */
  public static boolean isKnown(Arguments eval) {
    return scriptOf(eval) != null;
  }

  private static Script scriptOf(Arguments eval) {
    for (int i = 0; i < SCRIPTS.size(); i++) {
      if (SCRIPTS.get(i).isIn(eval)) {
        return SCRIPTS.get(i);
      }
    }
    return null;
  }

  /** For a call that {@link #isKnown}; null unless it is well-formed and has several locks. */
  static LockRenewal of(RoutedClient client, Request request, Arguments words) {
    Script script = scriptOf(words);
    int keys = count(words, FIRST_KEY - 1);
    if (keys <= script.keysPerLock || keys % script.keysPerLock != 0) {
      return null;
    }
    int at = FIRST_KEY + keys + 1;
    List<Integer> holders = new ArrayList<>(List.of(at));
    while (at < words.count()) {
      at += script.countsHolders ? 1 + count(words, at) : 1;
      holders.add(at);
    }
    return at == words.count() && holders.size() - 1 == keys / script.keysPerLock
        ? new LockRenewal(client, request, script.keysPerLock, holders)
        : null;
  }

  /** A number of arguments; more than there are if it is invalid. */
  private static int count(Arguments words, int at) {
    long number = Numbers.parseLong(words.array(at), words.offset(at), words.length(at), -1);
    return number < 0 || number > words.count() ? words.count() : (int) number;
  }

  @Override
  boolean sendParts(Arguments words) {
    for (int lock = 0; lock < replies.length; lock++) {
      if (replies[lock] == null && ownerOf(words, lock) == null) {
        return false;
      }
    }
    for (int lock = 0; lock < replies.length; lock++) {
      if (replies[lock] == null) {
        sendPart(words, lock);
      }
    }
    return true;
  }

  private Backend ownerOf(Arguments words, int lock) {
    return client.router.ownerOf(KeySlot.of(words, FIRST_KEY + lock * keysPerLock));
  }

  private void sendPart(Arguments words, int lock) {
    Arguments part = add(new Arguments(), words, 0, FIRST_KEY - 1);
    byte[] keys = Ascii.bytes(Integer.toString(keysPerLock));
    part.add(keys, 0, keys.length);
    add(part, words, FIRST_KEY + lock * keysPerLock, FIRST_KEY + (lock + 1) * keysPerLock);
    add(part, words, holders.get(0) - 1, holders.get(0));
    add(part, words, holders.get(lock), holders.get(lock + 1));
    Lane lane = client.lanes.to(ownerOf(words, lock));
    client.dispatch.noteSent(lane, request);
    lane.send(
        new Piece() {
          @Override
          void take(byte[] reply) {
            replies[lock] = keep(reply);
          }
        },
        part);
  }

  @Override
  void merge(ByteQueue out) {
    if (writeError(out, true)) {
      return;
    }
    write(out, "*" + replies.length + "\r\n");
    for (byte[] reply : replies) {
      int element = Replies.nextLine(reply, 0);
      out.append(reply, element, reply.length - element);
    }
  }
}
