package io.vigil.core.shared;

import io.vigil.core.base.Address;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import io.vigil.core.role.Replication;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.session.Waiter;
import io.vigil.core.spec.CommandError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * ACL LOAD on a replica or on another shard. The node sends its file's users to the first group's
 * primary, and replies once they are in effect here.
 *
 * <pre>
 *   REPLCONF SHARED-USERS "user:NAME rules\n..."
 * </pre>
 */
final class UserLoads {
  private static final long WAIT_MS = 5_000;

  private final SharedState state;
  private final Replication node;
  private final List<Load> waiting = new ArrayList<>();

  UserLoads(SharedState state, Replication node) {
    this.state = state;
    this.node = node;
  }

  /**
   * The entries that loading these users replaces, given those that exist. A file that has no line
   * for the default user leaves it alone.
   */
  static Set<String> entriesOf(Map<String, String> users, Collection<String> existing) {
    Set<String> names = new TreeSet<>(existing);
    names.removeIf(name -> !Kind.USER.includes(name) || name.equals(LiveState.DEFAULT_USER));
    names.addAll(users.keySet());
    return names;
  }

  List<SharedRecord> changesBy(Map<String, String> users) {
    return entriesOf(users, state.entries.names(Kind.USER)).stream()
        .map(name -> new SharedRecord(name, users.get(name)))
        .filter(each -> !FileValues.changedBy(each, state.entries.get(each.name())).isEmpty())
        .toList();
  }

  /** The rules by entry; null if the text is malformed. */
  static Map<String, String> parse(String text) {
    Map<String, String> users = new TreeMap<>();
    for (String line : text.isEmpty() ? new String[0] : text.split("\n", -1)) {
      String[] fields = line.split(" ", 2);
      if (fields.length < 2 || !Kind.USER.includes(fields[0])) {
        return null;
      }
      users.put(fields[0], fields[1]);
    }
    return users;
  }

  /** Blocks the client until the outcome is known. */
  void send(Invocation in, Map<String, String> users) {
    Address primary =
        state.followsFirstGroup.getAsBoolean() ? state.firstPrimary.get() : node.role.primary();
    if (primary == null) {
      throw new CommandError("TRYAGAIN The first group has no primary that could take the users");
    }
    if (!in.mayBlock()) {
      throw new CommandError("ERR In a transaction, ACL LOAD works only on the node " + primary);
    }
    Load load = new Load(in.session(), primary, users);
    waiting.add(load);
    in.session().block(BlockedReason.WORK, WAIT_MS, load);
  }

  /** Replies to each ACL LOAD that has ended. Call outside commands. */
  void review() {
    for (Load load : List.copyOf(waiting)) {
      if (load.link.isClosed() && (load.error != null || changesBy(load.users).isEmpty())) {
        load.session.unblockAsTimedOut();
      }
    }
  }

  private final class Load implements Waiter, RespLink.Events {
    private final Session session;
    private final Address primary;
    private final Map<String, String> users;
    private final RespLink link;

    /** The reply if the wait ended now; null for OK. */
    private String error;

    Load(Session session, Address primary, Map<String, String> users) {
      this.session = session;
      this.primary = primary;
      this.users = users;
      error = "TRYAGAIN The primary " + primary + " cannot be reached. No user has been changed.";
      link =
          RespLink.connect(
              node.links.dialer(), primary, Proposals.POLICY, node.links::credentials, this);
    }

    @Override
    public void opened() {
      error = "INDOUBT The primary " + primary + " has not confirmed the users. Repeat ACL LOAD.";
      String text =
          users.entrySet().stream()
              .map(user -> user.getKey() + " " + user.getValue())
              .collect(Collectors.joining("\n"));
      link.send(this::replied, "REPLCONF", "SHARED-USERS", text);
    }

    /** A file that changes nothing needs no rights, so a script may visit every node. */
    private void replied(Reply reply) {
      link.close();
      if (!(reply instanceof Reply.Failure failure)
          || (failure.isError("ERR", "NOPERM") && changesBy(users).isEmpty())) {
        error = null;
        state.edits.afterUsersRead(users);
      } else if (!failure.isError("INDOUBT")) {
        error =
            "ERR No user has been changed. If this node lacks the rights, run ACL LOAD on the"
                + " primary, "
                + primary
                + ", which has replied to this node: "
                + failure.text();
      }
    }

    @Override
    public void closed(String reason) {
      // The next review replies.
    }

    @Override
    public void timedOut() {
      forget();
      if (error == null) {
        session.reply().ok();
      } else {
        session.reply().error(error);
      }
      session.input().commandAnswered();
    }

    /** The users that it loads may lack the client's own. */
    @Override
    public boolean postponesDismissal(String reason) {
      session.input().closeAfterCommand(reason);
      return true;
    }

    @Override
    public void forget() {
      waiting.remove(this);
      link.close();
    }
  }
}
