package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The node that a tool uses, out of a list such as {@code -h a,b,c}: the first that serves, or else
 * the first that replies, or else the first.
 *
 * @param failures why each node is unreachable; empty unless all are
 */
public record HostChoice(Address address, Map<Address, String> failures) {
  /** Once one node serves, the others get this long. */
  private static final long GRACE_MS = 500;

  /** The best comes first. */
  private enum State {
    SERVES,
    /** A witness serves, but has no data for INFO to describe or for SYNC to send. */
    FORWARDS,
    REPLIES,
    REFUSES,
    UNREACHABLE
  }

  private record Candidate(Address address, State state, NodeView view, String failure) {}

  /** Asks the nodes of a list in parallel. A single address is returned without any contact. */
  public static HostChoice of(Address given, Access access) throws IOException {
    if (!(given instanceof Address.Tcp tcp) || !tcp.host().contains(",")) {
      return new HostChoice(given, Map.of());
    }
    CompletableFuture<Void> graceOver = new CompletableFuture<>();
    List<CompletableFuture<Candidate>> probes =
        Connector.addresses(given).stream()
            .map(
                address ->
                    CompletableFuture.supplyAsync(
                        () -> {
                          Candidate candidate = probe(address, access);
                          if (candidate.state == State.SERVES) {
                            graceOver.completeOnTimeout(null, GRACE_MS, TimeUnit.MILLISECONDS);
                          }
                          return candidate;
                        },
                        Thread::startVirtualThread))
            .toList();
    CompletableFuture.anyOf(
            graceOver, CompletableFuture.allOf(probes.toArray(CompletableFuture<?>[]::new)))
        .join();
    return among(
        probes.stream().filter(CompletableFuture::isDone).map(CompletableFuture::join).toList());
  }

  private static HostChoice among(List<Candidate> all) {
    // After a forced promotion, the old side may still serve, but its writes will be discarded.
    Candidate best =
        all.stream()
            .filter(each -> all.stream().noneMatch(other -> other.view.overrules(each.view)))
            .min(Comparator.comparing(Candidate::state))
            .orElseThrow();
    Map<Address, String> failures = new LinkedHashMap<>();
    if (best.state == State.UNREACHABLE) {
      all.forEach(each -> failures.put(each.address, each.failure));
    }
    return new HostChoice(best.address, failures);
  }

  private static Candidate probe(Address address, Access access) {
    try (RedisConnection connection = access.open(address, false)) {
      Reply info = connection.call("INFO");
      NodeView view = NodeView.of(info);
      State state =
          !serves(view) ? State.REPLIES : view.isWitness() ? State.FORWARDS : State.SERVES;
      if (info instanceof Reply.Failure refusal) {
        // An application's user may lack INFO.
        boolean serves =
            refusal.code().equals("NOPERM") && connection.call("DBSIZE") instanceof Reply.Int;
        state = serves ? State.SERVES : State.REFUSES;
      }
      return new Candidate(address, state, view, null);
    } catch (IOException e) {
      return new Candidate(
          address, State.UNREACHABLE, NodeView.of(Reply.NIL), String.valueOf(e.getMessage()));
    }
  }

  private static boolean serves(NodeView node) {
    return !node.info().is("vigil_ready", "0")
        && !node.info().is("loading", "1")
        && (!node.isReplica() || node.isLinked());
  }

  /** The address, unless no node of the list has replied. */
  public Address reachable() throws IOException {
    if (!failures.isEmpty()) {
      throw new IOException(
          failures.entrySet().stream()
              .map(each -> each.getKey() + ": " + each.getValue())
              .collect(Collectors.joining("; ")));
    }
    return address;
  }
}
