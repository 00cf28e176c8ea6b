package io.vigil.core.link;

import io.vigil.core.base.Address;
import io.vigil.core.env.Timers;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Carries the REPLCONF requests with which a node polls others. All requests to a peer share one
 * link, which opens on demand and closes when it is no longer used. A request that fails gets no
 * reply; the next poll repeats it.
 */
public final class PolledPeers {
  public static final int MAX_STRING_BYTES = 16 * 1024;
  private static final long IDLE_MS = 5_000;
  private static final LinkPolicy POLICY = LinkPolicy.timeout(5_000);

  /** Dials a node and logs in. */
  public interface Connector {
    RespLink connect(Address peer, LinkPolicy policy, RespLink.Events events);
  }

  private record Request(String argument, RespLink.ReplyHandler handler) {}

  private final Connector connector;
  private final Timers timers;
  private final Map<Address, Peer> peers = new LinkedHashMap<>();

  public PolledPeers(Connector connector, Timers timers) {
    this.connector = connector;
    this.timers = timers;
  }

  /** Does nothing while that peer owes the reply to the same verb. */
  public void ask(Address address, String verb, String argument, RespLink.ReplyHandler handler) {
    Peer peer = peers.computeIfAbsent(address, Peer::new);
    peer.used = true;
    if (peer.unanswered.putIfAbsent(verb, new Request(argument, handler)) != null) {
      if (peer.link.isStale(POLICY)) {
        peer.closed("no reply");
      }
    } else if (peer.sends) {
      peer.send(verb);
    }
  }

  private final class Peer implements RespLink.Events {
    private final Address address;
    private final RespLink link;
    private final Map<String, Request> unanswered = new LinkedHashMap<>();
    private Timers.Timer timer;
    private boolean sends;
    private boolean used;

    Peer(Address address) {
      this.address = address;
      link = connector.connect(address, POLICY, this);
      link.limitReplies(MAX_STRING_BYTES);
      timer = timers.schedule(IDLE_MS, this::closeIfIdle);
    }

    private void closeIfIdle() {
      if (used) {
        used = false;
        timer = timers.schedule(IDLE_MS, this::closeIfIdle);
      } else {
        closed("it is no longer needed");
      }
    }

    private void send(String verb) {
      link.send(
          reply -> unanswered.remove(verb).handler.reply(reply),
          "REPLCONF",
          verb,
          unanswered.get(verb).argument);
    }

    @Override
    public void opened() {
      sends = true;
      unanswered.keySet().forEach(this::send);
    }

    @Override
    public void closed(String reason) {
      timer.cancel();
      link.close(reason);
      peers.remove(address, this);
    }
  }
}
