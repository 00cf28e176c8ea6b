package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;
import static io.vigil.backup.restore.LargeValue.bytes;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.backup.archive.Units;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out whether a target will accept every value, and how. Changes nothing. */
final class Preflight {
  /** No server has a lower {@code proto-max-bulk-len} or {@code client-query-buffer-limit}. */
  private static final long LOWEST_LIMIT = 1 << 20;

  private static final long DEFAULT_BULK_LIMIT = 512 << 20;

  private final Router router;

  /** By node and command. */
  private final Map<String, Optional<String>> denials = new HashMap<>();

  private final Map<String, Long> limits = new HashMap<>();

  Preflight(Router router) {
    this.router = router;
  }

  /** Returns the transfers of the large values, those that need the most free memory first. */
  List<Transfer> check(Dataset dataset) throws IOException {
    BitSet slots = new BitSet();
    for (Primary primary : router.primaries()) {
      slots.or(primary.slots());
      List<byte[]> select = words("SELECT", Integer.toString(dataset.lastDatabase()));
      if (router.call(primary.address(), select) instanceof Reply.Failure failure) {
        throw new Router.Failure(primary.address() + " refuses SELECT: " + failure.text());
      }
      byte[] key = probeKey(primary);
      for (Dataset.Entry sample : key == null ? List.<Dataset.Entry>of() : dataset.samples()) {
        tryValue(primary.address(), key, sample);
      }
    }
    if (slots.cardinality() < KeySlot.COUNT) {
      throw new Router.Failure("no node serves slot " + slots.nextClearBit(0));
    }
    List<Transfer> transfers = new ArrayList<>();
    for (Dataset.Entry entry : dataset.large()) {
      transfers.add(choose(new LargeValue(entry)));
    }
    transfers.sort(Comparator.comparingLong(Transfer::extraBytes).reversed());
    return transfers;
  }

  /** An unused key that a primary serves; null if all of its slots are moving. */
  static byte[] probeKey(Primary primary) {
    BitSet stable = SlotRanges.minus(primary.slots(), primary.open());
    return stable.isEmpty() ? null : bytes(Transfer.unusedKey(stable::get));
  }

  /** A server validates a value that has expired, but does not store it. */
  private void tryValue(Address address, byte[] key, Dataset.Entry sample) throws IOException {
    // A full server has room once it is flushed.
    if (router.call(address, sample.restore(key, 1)) instanceof Reply.Failure failure
        && !failure.code().equals("OOM")) {
      if (new Connector.Refusal(failure.text()).isPassing()) {
        throw new Connector.Refusal(failure.text());
      }
      throw new Router.Failure(address + " would refuse " + sample + ": " + failure.text());
    }
  }

  private Transfer choose(LargeValue value) throws IOException {
    Dataset.Entry entry = value.entry;
    Address address = router.owner(entry.slot());
    String obstacle = null;
    if (!value.examples.isEmpty()) {
      List<List<byte[]>> commands = Transfer.examples(Transfer.Way.COMMANDS, entry.key());
      commands.addAll(value.examples.values());
      obstacle = denial(address, commands);
      if (obstacle == null) {
        obstacle = excess(address, value.bulkBytes, value.longestCommandBytes);
      }
      if (obstacle == null) {
        return new Transfer(value, Transfer.Way.COMMANDS);
      }
    }
    if (allJoinParts()) {
      obstacle = denial(address, Transfer.examples(Transfer.Way.PARTS, entry.key()));
      if (obstacle == null) {
        return new Transfer(value, Transfer.Way.PARTS);
      }
    }
    long bytes = entry.serializedBytes() + entry.key().length + 100;
    String excess = excess(address, bytes, bytes);
    if (excess != null) {
      throw new Router.Failure(
          "%s would refuse %s: %s"
              .formatted(
                  address,
                  entry,
                  obstacle == null ? excess : "whole, " + excess + "; in parts, " + obstacle));
    }
    for (Primary primary : router.primaries()) {
      byte[] key = primary.address().equals(address) ? probeKey(primary) : null;
      if (key != null && denials.putIfAbsent(address + entry.kind(), Optional.empty()) == null) {
        tryValue(address, key, entry);
      }
    }
    return new Transfer(value, Transfer.Way.WHOLE);
  }

  /** Replicas run RESTORE-PARTS too, so each must be known to have it. */
  private boolean allJoinParts() {
    return router.primaries().stream()
        .allMatch(primary -> primary.allNodes(node -> node.info().has("vigil_version")));
  }

  private String denial(Address address, List<List<byte[]>> commands) throws IOException {
    for (List<byte[]> command : commands) {
      String name = LargeValue.name(command);
      String id = address + " " + name + (name.equals("XGROUP") ? command.size() : "");
      if (!denials.containsKey(id)) {
        denials.put(id, Optional.ofNullable(router.denial(address, command)));
      }
      if (denials.get(id).isPresent()) {
        return denials.get(id).get();
      }
    }
    return null;
  }

  /** Which limit a string or command of these sizes exceeds, or null. */
  private String excess(Address address, long bulkBytes, long commandBytes) throws IOException {
    if (!allows(address, "proto-max-bulk-len", bulkBytes)) {
      return "it needs a proto-max-bulk-len of " + Units.size(bulkBytes);
    }
    return allows(address, "client-query-buffer-limit", commandBytes)
        ? null
        : "it needs a client-query-buffer-limit of " + Units.size(commandBytes);
  }

  private boolean allows(Address address, String directive, long bytes) throws IOException {
    String id = address + " " + directive;
    if (bytes <= limits.getOrDefault(id, LOWEST_LIMIT)) {
      return true;
    }
    Reply reply = router.call(address, words("CONFIG", "GET", directive));
    if (reply instanceof Reply.Array pair && pair.elements().size() == 2) {
      limits.put(id, Long.parseLong(pair.elements().getLast().utf8()));
    } else if (bytes <= DEFAULT_BULK_LIMIT && accepts(address, (int) bytes)) {
      limits.put(id, bytes);
    }
    return bytes <= limits.getOrDefault(id, LOWEST_LIMIT);
  }

  /** For a user who may not read the configuration. */
  private boolean accepts(Address address, int bytes) {
    try {
      List<byte[]> tooFewArguments = List.of(bytes("RESTORE"), new byte[bytes]);
      return router.alone(address, List.of(tooFewArguments)).getLast()
              instanceof Reply.Failure failure
          && Phrase.WRONG_ARITY.isIn(failure.text());
    } catch (IOException disconnected) {
      return false; // That is how servers refuse it.
    }
  }

  /** Throws if a primary denies or lacks a command that deletes. The arguments are invalid. */
  void checkDeletion() throws IOException {
    for (Primary primary : router.primaries()) {
      for (var probe : List.of(words("FLUSHALL", "?"), words("FUNCTION", "RESTORE", "?"))) {
        Reply reply = router.call(primary.address(), probe);
        if (Router.isDenial(reply)) {
          String text = ((Reply.Failure) reply).text();
          throw new Router.Failure(
              primary.address() + " refuses " + LargeValue.name(probe) + ": " + text);
        }
      }
    }
  }
}
