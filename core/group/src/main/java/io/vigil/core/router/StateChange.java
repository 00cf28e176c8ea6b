package io.vigil.core.router;

import io.vigil.core.acl.LoginWords;
import io.vigil.core.base.Arguments;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * A command that changes the connection. One lane leads and gives the reply. The others get a copy
 * if they have something to keep; otherwise they are closed, and start anew with the new state.
 */
final class StateChange extends Fanout {
  private final List<byte[]> replies = new ArrayList<>();
  private final List<Copy> copies = new ArrayList<>();
  private Arguments command;
  private Lane lead;
  private boolean copied;

  StateChange(RoutedClient client, Request request) {
    super(client, request);
  }

  private final class Copy extends Piece {
    final Lane lane;
    boolean failed;

    Copy(Lane lane) {
      this.lane = lane;
    }

    @Override
    boolean failsWith(byte[] error) {
      return false;
    }

    /** Nobody waits for a detached copy, but its lane must not keep the earlier state. */
    @Override
    void answered(byte[] reply) {
      if (request == null && Replies.isError(reply) && !Replies.isRelayError(reply)) {
        lane.close(Replies.errorText(reply));
      }
      super.answered(reply);
    }

    @Override
    void take(byte[] reply) {
      failed |= Replies.isError(reply);
    }

    /** A lane that is opened again starts with the new state. */
    @Override
    void returned() {
      dismiss();
    }

    void detach() {
      request = null;
      lane.settle();
      dismiss();
    }
  }

  private boolean listens() {
    return request.kind == Kind.SUBSCRIPTION || request.kind == Kind.MONITOR;
  }

  @Override
  boolean sendParts(Arguments words) {
    command = words.retain();
    Lanes lanes = client.lanes;
    if (request.kind == Kind.RESET) {
      client.subscriber.clear();
      lanes.reset();
    }
    if (listens()) {
      lead = client.subscriber.prepare(words);
    } else {
      lead = lanes.to(client.dispatch.anyShard());
      lead.wantsState = true;
    }
    Piece piece =
        new Piece() {
          @Override
          void take(byte[] reply) {
            replies.add(keep(reply));
          }
        };
    piece.repliesLeft = expectedReplies();
    lead.send(piece, request.kind == Kind.REPLY ? replyOn(words) : words);
    if (!copied && request.kind != Kind.REPLY) {
      copied = true;
      sendCopies();
    }
    if (request.kind == Kind.SUBSCRIPTION) {
      client.subscriber.changes.add(this);
    }
    return true;
  }

  private int expectedReplies() {
    if (request.kind != Kind.SUBSCRIPTION) {
      return 1;
    }
    return command.count() > 1 ? command.count() - 1 : Exchange.Part.UNTIL_NONE_LEFT;
  }

  /** Lanes always reply. This only checks the user's rights and the syntax. */
  private static Arguments replyOn(Arguments words) {
    boolean valid = words.count() == 3 && (words.is(2, "OFF") || words.is(2, "SKIP"));
    return valid ? add(add(new Arguments(), words, 0, 2), Arguments.of("ON"), 0, 1) : words;
  }

  private void sendCopies() {
    Lanes lanes = client.lanes;
    if (request.kind == Kind.TRACKING || request.kind == Kind.CLIENT_ID) {
      client.router.backends.stream().filter(each -> !each.isDown()).forEach(lanes::to);
    }
    for (Lane lane : List.copyOf(lanes.all)) {
      if (lane != lead && needsCopy(lane)) {
        copyTo(lane);
      }
    }
  }

  void copyTo(Lane lane) {
    Copy copy = new Copy(lane);
    copy.repliesLeft = expectedReplies();
    copies.add(copy);
    lane.send(copy, command);
    if (isAbsent(lane.backend)) {
      copy.detach();
    }
  }

  private static boolean isAbsent(Backend backend) {
    return backend.isDown() || !backend.isNeeded();
  }

  private boolean needsCopy(Lane lane) {
    if (listens()) {
      return lane.listens;
    }
    if (request.kind == Kind.TRACKING || request.kind == Kind.CLIENT_ID) {
      return !lane.listens;
    }
    return lane.listens || client.lanes.tracks() || client.lanes.hasShownId || client.watches(lane);
  }

  /** A shard without a primary fails only its own commands. */
  void skipAbsentShards() {
    for (Copy copy : List.copyOf(copies)) {
      if (copy.request != null && isAbsent(copy.lane.backend) && copy.lane.awaited.contains(copy)) {
        copy.detach();
      }
    }
  }

  @Override
  void merge(ByteQueue out) {
    client.subscriber.changes.remove(this);
    if (error == null) {
      apply();
    } else if (!listens()
        && copies.stream().anyMatch(copy -> copy.request != null && !copy.failed)) {
      client.closeAfterReplies("a shard has accepted what another has refused");
    }
    if (error != null) {
      writeError(out, false);
    } else {
      replies.forEach(reply -> out.append(reply, 0, reply.length));
    }
    client.subscriber.tidy();
    client.lanes.complete();
  }

  private void apply() {
    Lanes lanes = client.lanes;
    for (Copy copy : copies) {
      if (copy.failed && copy.lane.listens && lanes.all.contains(copy.lane)) {
        client.closeAfterReplies("a shard has refused what the others have accepted");
      }
    }
    switch (request.kind) {
      case SUBSCRIPTION -> {
        request.muted = false; // Confirmations are pushes.
        client.subscriber.apply(request, command);
      }
      case MONITOR -> client.subscriber.monitor(command);
      case REPLY -> client.intake.replyMode(request, command);
      case CLIENT_ID -> lanes.hasShownId = true;
      default -> {
        noteLogin();
        if (request.command.fullName().startsWith("himport|")) {
          lanes.prepared().apply(command);
        }
        lanes.adopt(lead);
        if (request.is("readonly") || request.is("readwrite")) {
          client.session.readOnly(request.is("readonly"));
        }
        List<Lane> kept =
            copies.stream().filter(copy -> !copy.failed).map(copy -> copy.lane).toList();
        lanes.closeIf(lane -> lane != lead && !lane.listens && !kept.contains(lane));
        lanes.all.forEach(lane -> lane.session.readOnly(client.session.isReadOnly()));
      }
    }
  }

  private void noteLogin() {
    int password = LoginWords.passwordIndex(request.command, command);
    if (password > 0) {
      client.lanes.password = command.text(password);
      client.lanes.noteLogin(client.lanes.password);
    }
  }
}
