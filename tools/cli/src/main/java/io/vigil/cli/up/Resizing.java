package io.vigil.cli.up;

import io.vigil.admin.discovery.NodeClient;
import io.vigil.admin.discovery.NodeView;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Brings the running shards to the number that was asked for, and reports the progress. New groups
 * join by themselves, and the last ones are drained. Each step starts from what the nodes report,
 * so it can follow an interruption at any point.
 */
final class Resizing {
  interface Processes {
    void start(List<Member> group) throws IOException;

    /** Returns once they have ended. */
    void stop(List<Member> group) throws IOException, InterruptedException;
  }

  private final GroupFolder folder;
  private final NodeClient<Member, RuntimeException> client;
  private final Processes processes;
  private final Consumer<String> out;

  /** The groups that were seen to stay or to leave as wanted; a later change is an operator's. */
  private final Set<List<Member>> agreed = new HashSet<>();

  /** What holds up the current step, if the first group does not know it; otherwise null. */
  private String obstacle;

  private String reported;

  Resizing(
      GroupFolder folder,
      NodeClient<Member, RuntimeException> client,
      Processes processes,
      Consumer<String> out) {
    this.folder = folder;
    this.client = client;
    this.processes = processes;
    this.out = out;
  }

  /** True for the primary of a group that cannot join again with the files that it has. */
  static boolean hasBeenRemoved(InfoFields info) {
    return Phrase.SHARD_REMOVED.isIn(info.text("vigil_shard_waiting_for"));
  }

  /** Call regularly while the folder {@link GroupFolder#isResizing is resizing}. */
  void step() throws IOException, InterruptedException {
    List<List<Member>> groups = folder.layout().groups();
    int wanted = folder.wantedShards();
    Member first =
        groups.getFirst().stream()
            .filter(node -> client.info(node).isPrimary())
            .findFirst()
            .orElse(null);
    InfoFields status = first == null ? null : status(first);
    if (status == null) {
      return;
    }
    obstacle = null;
    boolean complete = groups.size() == wanted;
    for (int i = 1; i < groups.size() && folder.isResizing(); i++) {
      List<Member> group = groups.get(i);
      InfoFields shard = find(status, group);
      if (shard != null) {
        complete &= steer(first, group, shard.text("state"), i >= wanted);
      } else if (i < wanted || i == groups.size() - 1) { // Ports stay consecutive.
        complete = false;
        reviewOutsider(first, group, i >= wanted);
      }
    }
    if (complete && status.is("state", "balanced")) {
      folder.endResizing();
      out.accept(wanted == 1 ? "one shard has all slots" : wanted + " shards are balanced");
    } else if (folder.isResizing()) {
      report(status);
    }
  }

  /** Null unless the node has a map. */
  private InfoFields status(Member first) {
    InfoFields status = NodeView.of(client.call(first, "SHARDS", "STATUS")).info();
    return status.number("shards") > 0 ? status : null;
  }

  private static InfoFields find(InfoFields status, List<Member> group) {
    return status.numbered("shard").stream()
        .filter(
            shard -> group.stream().anyMatch(n -> NodeView.nodesOf(shard).contains(n.address())))
        .findFirst()
        .orElse(null);
  }

  /** Starts or cancels a shard's drain; true if neither was needed. */
  private boolean steer(Member first, List<Member> group, String state, boolean surplus)
      throws IOException {
    if (state.equals("unreachable")) {
      return false;
    }
    if (state.equals("leaving") == surplus) {
      agreed.add(group);
      return true;
    }
    if (agreed.contains(group)) {
      folder.endResizing();
      out.accept(
          "the drain of %s was %s by a command, which overrides --shards"
              .formatted(name(group), surplus ? "cancelled" : "started"));
      return false;
    }
    String order = surplus ? "REMOVE" : "KEEP";
    Reply reply = client.call(first, "SHARDS", order, group.getFirst().address().toString());
    if (reply instanceof Reply.Failure refusal) {
      obstacle = "SHARDS " + order + " fails for " + name(group) + ": " + refusal.utf8();
    } else if (reply != Reply.NIL) {
      out.accept((surplus ? "draining " : "keeping ") + name(group));
    }
    return false;
  }

  /** A group that is not in the map may have been drained, given up or refused, or be new. */
  private void reviewOutsider(Member first, List<Member> group, boolean surplus)
      throws IOException, InterruptedException {
    List<NodeView> views = group.stream().map(client::info).toList();
    NodeView primary = views.stream().filter(NodeView::isPrimary).findFirst().orElse(null);
    if (primary == null) {
      obstacle = name(group) + " have no primary yet";
    } else if (!surplus && !hasBeenRemoved(primary.info())) {
      String awaited = primary.info().text("vigil_shard_waiting_for");
      obstacle = name(group) + (awaited.isEmpty() ? " are joining" : " wait for " + awaited);
    } else if (views.stream().allMatch(view -> isEmpty(view.info()))) {
      discard(first, group, surplus);
    } else {
      obstacle = name(group) + " are no shard, and stay while one has keys or does not reply";
    }
  }

  /** INFO keyspace would not do: it counts only the keys of slots that the group serves. */
  private static boolean isEmpty(InfoFields info) {
    return info.is("loading", "0")
        && info.is("vigil_shard_slots", "0")
        && info.is("vigil_shard_is_empty", "1");
  }

  /** A group that is still wanted starts again as a new one. */
  private void discard(Member first, List<Member> group, boolean surplus)
      throws IOException, InterruptedException {
    processes.stop(group);
    InfoFields status = status(first); // It may have joined at the last moment.
    boolean outside = status != null && find(status, group) == null;
    if (outside) {
      folder.discard(group);
      agreed.remove(group);
      out.accept(
          name(group)
              + (surplus
                  ? " are empty: stopped them and deleted their folders"
                  : " were removed and are empty: they join anew"));
    }
    if (!outside || !surplus) {
      processes.start(group);
    }
  }

  private void report(InfoFields status) {
    String text = obstacle;
    if (text == null && !status.is("waiting_for", "")) {
      text = "waiting for " + status.text("waiting_for");
    } else if (text == null && status.number("slots_to_move") > 0) {
      text = status.number("slots_to_move") + " slots to move";
    }
    if (text != null && !text.equals(reported)) {
      reported = text;
      out.accept(text);
    }
  }

  private static String name(List<Member> group) {
    return "nodes " + group.getFirst().port() + " to " + group.getLast().port();
  }
}
