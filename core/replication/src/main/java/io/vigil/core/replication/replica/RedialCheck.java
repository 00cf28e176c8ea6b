package io.vigil.core.replication.replica;

import io.vigil.core.base.Address;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.resp.Reply;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Asks the primary whether a silent link can be replaced without a full sync. If not, the link is
 * worth waiting for: its socket buffers hold the bytes that the backlog has dropped.
 */
final class RedialCheck implements RespLink.Events {
  private static final LinkPolicy POLICY = LinkPolicy.timeout(1_000);

  private final ReplicaSide side;
  private final Runnable redial;
  private final RespLink link;

  RedialCheck(ReplicaSide side, Address primary, Runnable redial) {
    this.side = side;
    this.redial = redial;
    this.link =
        RespLink.connect(
            side.links.dialer(), primary, POLICY, () -> side.links.credentials(), this);
  }

  boolean isPending() {
    return !link.isClosed() && !link.isStale(POLICY);
  }

  void cancel() {
    link.close();
  }

  @Override
  public void opened() {
    String from = Long.toString(side.stream.offset() + 1);
    link.send(this::replied, "REPLCONF", "REDIAL", side.linkToken(), "FROM", from);
  }

  private void replied(Reply reply) {
    if (reply instanceof Reply.Failure) {
      link.send(info -> conclude(backlogSuffices(info)), "INFO", "replication");
    } else {
      conclude(reply.asText().equals("yes"));
    }
  }

  private void conclude(boolean safe) {
    link.close();
    if (safe) {
      redial.run();
    }
  }

  /** For a primary without REDIAL. Half of its backlog is left for writes until the PSYNC. */
  private boolean backlogSuffices(Reply info) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (info instanceof Reply.Bulk bulk) {
      bulk.text()
          .lines()
          .map(line -> line.split(":", 2))
          .filter(pair -> pair.length == 2)
          .forEach(pair -> fields.put(pair[0], pair[1]));
    }
    try {
      long missing = Long.parseLong(fields.get("master_repl_offset")) - side.stream.offset();
      return missing <= Long.parseLong(fields.get("repl_backlog_size")) / 2
          || !side.stream.id().equals(fields.get("master_replid"));
    } catch (NumberFormatException unknown) {
      return false;
    }
  }

  @Override
  public void closed(String reason) {
    // The silent link asks again.
  }
}
