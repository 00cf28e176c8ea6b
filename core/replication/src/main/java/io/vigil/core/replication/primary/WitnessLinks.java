package io.vigil.core.replication.primary;

import io.vigil.core.base.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The primary's links to witnesses. A witness makes a replica's handshake and sends its
 * acknowledgements, but gets single commands instead of a snapshot and the stream: positions, and
 * the users, settings and keys with which it lets clients and nodes in.
 */
public final class WitnessLinks {
  private static final Arguments MULTI = Arguments.of("MULTI");
  private static final Arguments EXEC = Arguments.of("EXEC");

  private final PrimarySide primary;
  private final List<Replica> links = new ArrayList<>();
  private Supplier<List<Arguments>> sharedState = List::of;

  WitnessLinks(PrimarySide primary) {
    this.primary = primary;
  }

  /** {@code commands} supplies what gives a witness the whole shared state. */
  public void share(Supplier<List<Arguments>> commands) {
    sharedState = commands;
  }

  /** Answers a witness's PSYNC. */
  public void accept(Replica witness) {
    links.removeIf(each -> each.session().isClosing() || each == witness);
    links.add(witness);
    primary.redial().greet(witness);
    witness.state = Replica.State.WITNESS;
    witness.acknowledgedMs = primary.nowMs();
    PrimarySide.say(witness, "+CONTINUE");
    sendTransaction(witness, sharedState.get());
  }

  public boolean isEmpty() {
    return links.isEmpty();
  }

  /** Sends all witnesses a change of the shared state. */
  public void send(List<Arguments> commands) {
    links.forEach(witness -> sendTransaction(witness, commands));
  }

  private static void sendTransaction(Replica witness, List<Arguments> commands) {
    if (!commands.isEmpty() && !witness.session().isClosing()) {
      witness.send(MULTI);
      commands.forEach(witness::send);
      witness.send(EXEC);
    }
  }

  void closeAll(String reason) {
    List.copyOf(links).forEach(witness -> witness.session().close(reason));
    links.clear();
  }
}
