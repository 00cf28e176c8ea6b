package io.vigil.core.sentinel.monitor;

import io.vigil.core.base.Sequences;
import io.vigil.core.propagation.Position;
import io.vigil.core.sentinel.net.HelloMessage;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The hello channel of one data node. Where applications can publish there, a hello does not
 * introduce a Sentinel to one that would send it a password. The newcomer must know one already:
 * Redis and Valkey Sentinels show that when they log in to send their hello directly. Two that both
 * wait for this use two more messages, which the others ignore:
 *
 * <pre>
 *   vigil-challenge id nonce
 *   vigil-signed nonce signature signature hello
 * </pre>
 *
 * <p>The signatures use the Sentinels' password and the data nodes'. Either is enough, since
 * Sentinels may have users of their own on one side.
 */
final class HelloChannel {
  private static final String CHALLENGE = "vigil-challenge";
  private static final String SIGNED = "vigil-signed";

  /** An older signed hello might name an address that its sender has given up. */
  private static final long NONCE_MS = 10_000;

  /** A flood on the channel must leave room on the link for PING and INFO. */
  private static final int MOST_PENDING = 10;

  private final DataNode node;
  private final LocalSentinel sentinel;
  private String nonce = "";
  private long nonceMs = Long.MIN_VALUE / 2;

  HelloChannel(DataNode node) {
    this.node = node;
    this.sentinel = node.sentinel;
  }

  void received(String message) {
    if (message.startsWith(CHALLENGE + " ")) {
      challenged(message.split(" ", -1));
    } else if (message.startsWith(SIGNED + " ")) {
      verify(message.split(" ", 5));
    } else if (node.guardsHellos() || sentinel.settings().credentials().password() == null) {
      sentinel.receivedHello(message, node.guardsHellos());
    } else {
      receivedUnguarded(message);
    }
  }

  private void receivedUnguarded(String message) {
    HelloMessage hello = HelloMessage.parse(message);
    MonitoredPrimary group = node.primary();
    if (hello == null || !hello.primaryName().equals(group.name)) {
      return;
    }
    OtherSentinel known = group.findSentinel(hello.speakerId());
    if (hello.speakerId().equals(sentinel.myId())
        || (known != null && sentinel.names().areSame(known.address, hello.speaker()))) {
      sentinel.receivedHello(message, false);
    } else {
      challenge(hello.speakerId());
    }
  }

  private void challenge(String id) {
    if (sentinel.nowMs() - nonceMs > NONCE_MS / 2) {
      nonce = sentinel.env().entropy().nextId();
      nonceMs = sentinel.nowMs();
    }
    if (Position.isId(id) && canPublish()) {
      publish(CHALLENGE, id, nonce);
    }
  }

  private void challenged(String[] parts) {
    if (parts.length != 3
        || !parts[1].equals(sentinel.myId())
        || !Position.isId(parts[2])
        || passwords().isEmpty()
        || !canPublish()) {
      return;
    }
    String hello = encode(sentinel.helloFor(node.primary(), node.link.localHost()).encode());
    String text = parts[2] + hello;
    publish(
        SIGNED,
        parts[2],
        sentinel.signer.sign(passwords().get(0), text),
        sentinel.signer.sign(Sequences.last(passwords()), text),
        hello);
  }

  private void verify(String[] parts) {
    if (parts.length != 5 || !parts[1].equals(nonce) || sentinel.nowMs() - nonceMs > NONCE_MS) {
      return;
    }
    String text = nonce + parts[4];
    for (String password : passwords()) {
      if (sentinel.signer.verifies(password, text, parts[2])
          || sentinel.signer.verifies(password, text, parts[3])) {
        sentinel.receivedHello(decode(parts[4]), true);
        return;
      }
    }
  }

  private List<String> passwords() {
    return Stream.of(sentinel.settings().credentials().password(), node.credentials().password())
        .filter(Objects::nonNull)
        .toList();
  }

  private boolean canPublish() {
    return node.link.canSend() && node.link.pendingCommands < MOST_PENDING;
  }

  private void publish(String... parts) {
    node.link.send(
        reply -> {}, node.command("PUBLISH"), HelloMessage.CHANNEL, String.join(" ", parts));
  }

  /** Other Sentinels take any message with seven commas for a hello. */
  static String encode(String hello) {
    return hello.replace(',', '\n');
  }

  static String decode(String text) {
    return text.replace('\n', ',');
  }
}
