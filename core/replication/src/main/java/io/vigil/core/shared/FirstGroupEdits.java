package io.vigil.core.shared;

import io.vigil.core.base.Address;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.link.RespLink;
import io.vigil.core.replication.NodeLinks;
import java.util.List;

/**
 * Proposes the users of an ACL LOAD on another shard to the first group, as a replica does to its
 * primary. The replies do not matter: the outcome shows in the copy of the first group's users.
 */
final class FirstGroupEdits implements RespLink.Events {
  private final List<SharedRecord> edits;
  private final RespLink link;

  FirstGroupEdits(NodeLinks links, Address primary, List<SharedRecord> edits) {
    this.edits = List.copyOf(edits);
    link = RespLink.connect(links.dialer(), primary, Proposals.POLICY, links::credentials, this);
  }

  @Override
  public void opened() {
    edits.forEach(edit -> link.send(reply -> {}, "REPLCONF", Proposals.EDIT, edit.text()));
    link.send(reply -> link.close(), "PING");
  }

  @Override
  public void closed(String reason) {
    // ACL LOAD reports what has not arrived.
  }

  /** True once the link has ended, which it does here if the primary is silent. */
  boolean hasEnded() {
    if (!link.isClosed() && link.isStale(Proposals.POLICY)) {
      link.close();
    }
    return link.isClosed();
  }
}
