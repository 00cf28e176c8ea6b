package io.vigil.core.shared;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.Address;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Services;
import io.vigil.core.role.Replication;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.session.Waiter;
import io.vigil.core.shared.LastChange.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Holds the reply to ACL LOAD until the group runs the file's users, and makes it an error if not.
 *
 * <p>Some edits need a majority of the files ({@link EditRules}). The other nodes' files may have
 * them without having been loaded, so the primary asks each node to look. The question is an entry
 * that exists only in the stream:
 *
 * <pre>
 *   files:question   "user digest user digest ..."
 * </pre>
 */
final class UserLoads {
  static final String QUESTION = Kind.FILES.entry("question");

  /** Several round trips between the nodes, each of which can wait for a periodic task. */
  private static final long WAIT_MS = 3_000;

  private final SharedState state;
  private final Services services;
  private final Replication node;
  private final List<Load> waiting = new ArrayList<>();
  private final List<FirstGroupEdits> proposed = new ArrayList<>();

  /** The digests that other nodes have asked about, by entry. */
  private final Map<String, String> questions = new TreeMap<>();

  UserLoads(SharedState state, Services services, Replication node) {
    this.state = state;
    this.services = services;
    this.node = node;
  }

  /** One ACL LOAD. */
  final class Load implements Waiter {
    private final Session session;
    private final List<SharedRecord> open;

    /** Why each open edit needs a majority; an edit that is merely on its way has no entry. */
    private final Map<String, String> objections = new TreeMap<>();

    /** On the primary, the reply waits until this offset has committed. */
    private long offset = -1;

    private boolean awaitsFirstGroup;

    private Load(Session session) {
      this.session = session;
      open = new ArrayList<>(state.edits.all());
      open.removeIf(edit -> !Kind.USER.includes(edit.name()));
    }

    /** On another shard, the edits take effect when the first group has taken them. */
    void awaitFirstGroup() {
      awaitsFirstGroup = true;
      open.forEach(edit -> objections.put(edit.name(), ""));
      Address primary = state.firstPrimary.get();
      if (primary != null && !open.isEmpty()) {
        proposed.add(new FirstGroupEdits(node.links, primary, open));
      }
    }

    void replyOrWait(boolean mayWait) {
      if (dropApplied() || !mayWait || session.isClosing()) {
        reply();
      } else {
        session.block(BlockedReason.WORK, WAIT_MS, this);
      }
    }

    /** True if no edit is left. */
    private boolean dropApplied() {
      open.removeIf(this::isSettled);
      objections.keySet().retainAll(open.stream().map(SharedRecord::name).toList());
      return open.isEmpty();
    }

    /** An edit that is neither pending nor held was taken, though a later change may follow it. */
    private boolean isSettled(SharedRecord edit) {
      String name = edit.name();
      return objections.containsKey(name)
          ? FileValues.changedBy(edit, state.entries.get(name)).isEmpty()
          : !state.edits.holds(name) || !node.replica.isConnected();
    }

    private void review() {
      if (state.mayPublish() && !objections.isEmpty() && !awaitsFirstGroup) {
        dropApplied();
        open.forEach(this::acceptIfBacked);
        offset = state.offset();
      }
      if (dropApplied() && (offset < 0 || node.isCommitted(offset))) {
        session.unblockAsTimedOut();
      }
    }

    /**
     * Unlike the files alone, the primary's ACL LOAD also overrides commands. That must not remove
     * the default user's password, for which a missing line would be enough.
     */
    private void acceptIfBacked(SharedRecord edit) {
      if (!edit.name().equals(LiveState.DEFAULT_USER)
          && state.agreement.backsOwn(edit.name())
          && state.rules.objection(edit, Source.MAJORITY) == null) {
        state.accept(edit, Source.LOAD);
      }
    }

    @Override
    public void timedOut() {
      reply();
      session.input().commandAnswered();
    }

    /** Without an objection, a replica runs its edit until the primary has it. */
    private void reply() {
      forget();
      dropApplied();
      if (objections.isEmpty()) {
        session.reply().ok();
        return;
      }
      if (awaitsFirstGroup) {
        session
            .reply()
            .error(
                "ERR The ACL file is loaded, except for "
                    + objections.keySet().stream()
                        .map(FileDifferences::describe)
                        .collect(Collectors.joining(", "))
                    + ", which the first group has not taken. Make the same change in its files and"
                    + " run ACL LOAD on its primary, or use ACL SETUSER.");
        return;
      }
      String reasons =
          objections.entrySet().stream()
              .map(each -> FileDifferences.describe(each.getKey()) + ": " + each.getValue())
              .collect(Collectors.joining(" Also "));
      session
          .reply()
          .error(
              "ERR The ACL file is loaded, except for "
                  + reasons
                  + " Make the same change in the other nodes' files and run ACL LOAD on the"
                  + " primary, or use ACL SETUSER.");
    }

    @Override
    public void forget() {
      waiting.remove(this);
    }
  }

  /** Call when the file's users have become pending edits, before any is reviewed. */
  Load begin(Session session) {
    Load load = new Load(session);
    waiting.add(load);
    return load;
  }

  void refused(SharedRecord edit, String why) {
    for (Load load : waiting) {
      if (load.open.contains(edit)) {
        load.objections.put(edit.name(), why);
      }
    }
  }

  /** The entries that a waiting ACL LOAD needs a majority for. */
  List<String> heldUsers() {
    return waiting.stream()
        .filter(load -> !load.awaitsFirstGroup)
        .flatMap(load -> load.objections.keySet().stream())
        .distinct()
        .toList();
  }

  /** Replies to each ACL LOAD that is complete. Call outside commands. */
  void review() {
    List.copyOf(waiting).forEach(Load::review);
    proposed.removeIf(FirstGroupEdits::hasEnded);
  }

  /** On the primary: passes the question in a member's report to all nodes. */
  void askMembers(FileValues report) {
    if (!report.asked.isEmpty()) {
      String text =
          report.asked.stream()
              .map(name -> name + " " + report.digestOf(name))
              .collect(Collectors.joining(" "));
      state.write(List.of(new SharedRecord(QUESTION, text), new SharedRecord(QUESTION, null)));
      asked(text);
    }
  }

  /** {@code text} is null for the record that removes the question. */
  void asked(String text) {
    String[] words = Objects.requireNonNullElse(text, "").split(" ", -1);
    for (int i = 0; i + 1 < words.length; i += 2) {
      if (Kind.USER.includes(words[i])) {
        questions.put(words[i], words[i + 1]);
      }
    }
  }

  /** Reports those of the asked users that the ACL file has now. It loads nothing. */
  void confirmAsked() {
    AccessControl access = services.access();
    questions.forEach(
        (name, digest) -> {
          if (access.hasFile() && !state.edits.holds(name) && !heldUsers().contains(name)) {
            String rules = access.portable().rulesOf(access.previewFile(Kind.USER.id(name)));
            if (FileValues.ofEntry(name, rules).digestOf(name).equals(digest)) {
              state.edits.confirm(new SharedRecord(name, rules));
            }
          }
        });
    questions.clear();
  }

  /** Call when ACL SAVE has written the file, before the edits take note of that. */
  void warnOfOverwritten() {
    String users =
        state.edits.held.names().stream()
            .filter(Kind.USER::includes)
            .map(FileDifferences::describe)
            .collect(Collectors.joining(", "));
    if (!users.isEmpty()) {
      services.log().warning("ACL SAVE has overwritten the waiting edit of " + users + ".");
    }
  }
}
