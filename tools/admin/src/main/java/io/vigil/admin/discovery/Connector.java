package io.vigil.admin.discovery;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Opens authenticated connections to the nodes of the deployment that {@code seeds} are part of.
 */
public record Connector(List<Address> seeds, Supplier<Access> access) {
  /** For replies that may follow a fork, an fsync or a large value. */
  private static final int TIMEOUT_MS = 60_000;

  private static final Set<String> PASSING =
      Set.of(
          "MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "MASTERDOWN", "READONLY", "LOADING", "BUSY");

  /** A server has answered with an error. */
  public static final class Refusal extends IOException {
    private static final long serialVersionUID = 1L;

    public Refusal(String error) {
      super(error);
    }

    /** True if the command may succeed later, or at another node. */
    public boolean isPassing() {
      return PASSING.contains(code());
    }

    public String code() {
      return new Reply.Failure(getMessage()).code();
    }
  }

  /** The first address that the user gave. */
  public Address seed() {
    return seeds.getFirst();
  }

  /** Splits a host of the form {@code HOST[:PORT],...}, where the address's port is the default. */
  public static List<Address> addresses(Address given) throws IOException {
    if (!(given instanceof Address.Tcp tcp)) {
      return List.of(given);
    }
    List<Address> all = new ArrayList<>();
    for (String each : tcp.host().strip().split("\\s*,\\s*", -1)) {
      Address address =
          each.matches("([^:]*|\\[.*]):[^:]*")
              ? Address.parse(each)
              : new Address.Tcp(each.replaceAll("[\\[\\]]", ""), tcp.port());
      if (address == null || each.isEmpty()) {
        throw new IOException("-h must look like db1 or db1,db2:6380, not '" + tcp.host() + "'");
      }
      all.add(address);
    }
    return all.stream().distinct().toList();
  }

  public RedisConnection open(Address address) throws IOException {
    return access.get().open(address, false, TIMEOUT_MS);
  }

  /** Returns a reply that is not an error. */
  public static Reply checked(Reply reply) throws Refusal {
    if (reply instanceof Reply.Failure failure) {
      throw new Refusal(failure.text());
    }
    return reply;
  }

  /** For a connection that is being given up, or null. */
  public static void closeQuietly(RedisConnection connection) {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (IOException ignored) {
      // Nothing that it was sent still matters.
    }
  }
}
