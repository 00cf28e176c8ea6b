package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.env.LoadedTls.Trust;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asks the other members whether this node may change its CA. Each answers for the files that it is
 * ready to load, so nodes that all get a new CA switch together. A member that gives no answer does
 * not object: it is down, or has just switched.
 */
public final class TrustSurvey {
  private static final long TIMEOUT_MS = 10_000;

  private final Group group;
  private final Trust current;
  private final Trust next;
  private final Consumer<String> done;
  private int unanswered;
  private String objection;

  /** {@code done} gets an objection, or null. */
  public TrustSurvey(Group group, Trust current, Trust next, Consumer<String> done) {
    this.group = group;
    this.current = current;
    this.next = next;
    this.done = done;
  }

  public void start() {
    List<Peer> members =
        group.roster.peers().stream()
            .filter(peer -> peer.isReachable() && group.view().hasMember(peer.id()))
            .toList();
    unanswered = members.size();
    members.forEach(peer -> new Question(peer.address()).ask());
    if (members.isEmpty()) {
      done.accept(null);
    }
  }

  /** What keeps this node from going from {@code current} to {@code next}; null if nothing. */
  static String conflict(Trust current, Trust next, Trust peer) {
    if (next.roots().stream()
        .anyMatch(root -> !current.roots().contains(root) && !peer.authorities().contains(root))) {
      return "does not have the CA of the new certificate yet";
    }
    return peer.roots().stream()
            .anyMatch(
                root -> current.authorities().contains(root) && !next.authorities().contains(root))
        ? "still has a certificate from a CA that the new files drop"
        : null;
  }

  private final class Question implements RespLink.Events {
    private final Address address;
    private RespLink link;
    private Timer timer;
    private boolean ended;

    Question(Address address) {
      this.address = address;
    }

    void ask() {
      link = group.controls().connect(address, LinkPolicy.timeout(2 * TIMEOUT_MS), this);
      timer =
          group.env.timers().schedule(TIMEOUT_MS, () -> end("has not said which CAs it trusts"));
    }

    @Override
    public void opened() {
      link.send(this::replied, "INFO", "tls");
    }

    private void replied(Reply reply) {
      InfoFields info = InfoFields.parse(reply instanceof Reply.Bulk bulk ? bulk.text() : "");
      Trust peer = new Trust(words(info, "vigil_tls_cas"), words(info, "vigil_tls_roots"));
      end(info.has("vigil_tls_cas") ? conflict(current, next, peer) : null);
    }

    private static List<String> words(InfoFields info, String field) {
      return List.of(info.text(field).split(" ", -1));
    }

    @Override
    public void closed(String reason) {
      end(null);
    }

    private void end(String conflict) {
      if (ended) {
        return;
      }
      ended = true;
      timer.cancel();
      link.close();
      String text = address + " " + conflict;
      // The order of the replies must not change the reason, or it would be logged again.
      if (conflict != null && (objection == null || text.compareTo(objection) < 0)) {
        objection = text;
      }
      if (--unanswered == 0) {
        done.accept(objection);
      }
    }
  }
}
