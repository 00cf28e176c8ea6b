package io.vigil.core.link;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.base.Address;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The dialing end of the mutual authentication between a group's nodes (ADR 24). Each message is
 * the last argument of {@code AUTH "vigil node"}.
 *
 * <pre>
 *   hello nonce dialed-address socket-address keys user
 *                                       +CHALLENGE nonce your-key-that-I-trust keys
 *   proof your-key-that-I-trust mac     if both ends trust a key of the other
 *   proof - client-proof                otherwise, with the password
 *                                       +PROVED mac
 *                                       -WRONGPASS text [FORCED epoch macs]
 * </pre>
 *
 * <p>A node that has been promoted by force signs its epoch with each of its keys when it refuses a
 * login. The side that it has replaced still trusts one of them, and so learns that it must stop.
 */
public final class NodeProof {
  /** Stands for an absent field. */
  public static final String NONE = "-";

  /** A list of public keys, newest first. */
  public static final String KEYS = "[0-9a-f]{64}(?:,[0-9a-f]{64}){0,15}";

  private static final Pattern CHALLENGE =
      Pattern.compile("\\+CHALLENGE \\S+ (\\S+) (" + KEYS + ")");
  private static final Pattern NOTICE = Pattern.compile("(.+) FORCED (\\d{1,18}) (" + KEYS + ")");
  private static final int SHOWN_CHARACTERS = 300;

  /**
   * What a node proves and checks with.
   *
   * @param password null if it has none that is current
   * @param own its keys, newest first; a peer that has been down may know only an older one
   * @param trusted the public keys of the other nodes
   */
  public record Secrets(String user, String password, List<NodeKey> own, Set<String> trusted) {
    /** Omits the password. */
    @Override
    public String toString() {
      return user;
    }
  }

  private final Secrets secrets;
  private final ProofKeys crypto;
  private final String hello;
  private boolean challenged;

  /** The reply that only a member can give; null if none can. */
  private String expected;

  private String problem;
  private boolean admitted;
  private String signed;
  private List<String> peerKeys = List.of();
  private long noticeEpoch;
  private List<String> noticeMacs = List.of();

  /** {@code socketAddress} is the numeric address that {@code dialed} has led to. */
  public NodeProof(
      Secrets secrets, ProofKeys crypto, String nonce, Address dialed, String socketAddress) {
    this.secrets = secrets;
    this.crypto = crypto;
    this.hello =
        String.join(
            " ", "hello", nonce, dialed.toString(), socketAddress, list(secrets.own), secrets.user);
  }

  public static String list(List<NodeKey> keys) {
    return keys.stream().map(NodeKey::publicKey).collect(Collectors.joining(","));
  }

  /** Null if {@code publicKey} is none of these. */
  public static NodeKey find(List<NodeKey> keys, String publicKey) {
    return keys.stream().filter(key -> key.publicKey().equals(publicKey)).findAny().orElse(null);
  }

  public String user() {
    return secrets.user;
  }

  /** The first message. */
  public String hello() {
    return hello;
  }

  /** Takes a reply line with its type byte; returns the next message, or null at the end. */
  public String next(String reply) {
    Matcher challenge = CHALLENGE.matcher(reply);
    if (!challenged && challenge.matches()) {
      challenged = true;
      signed = hello + "\n" + reply.substring(1);
      peerKeys = List.of(challenge.group(2).split(",", -1));
      return prove(challenge, signed);
    }
    admitted = challenged && reply.startsWith("+PROVED ");
    Matcher notice = NOTICE.matcher(reply);
    if (notice.matches()) {
      noticeEpoch = Long.parseLong(notice.group(2));
      noticeMacs = List.of(notice.group(3).split(",", -1));
      problem = describe(notice.group(1));
    } else {
      problem = ProofKeys.matches(expected, reply) ? null : describe(reply);
    }
    return null;
  }

  /** What a node signs to tell a refused dialer of its group's forced promotion. */
  public static String notice(String group, long epoch, String transcript) {
    return "forced " + group + " " + epoch + " " + transcript;
  }

  /** At the end: the epoch that a trusted node of that group has signed in a refusal, or 0. */
  public long forcedEpoch(String group) {
    String text = notice(group, noticeEpoch, signed);
    for (int i = 0; i < Math.min(peerKeys.size(), noticeMacs.size()); i++) {
      String key = peerKeys.get(i);
      if (secrets.trusted.contains(key)
          && ProofKeys.matches(crypto.sign(secrets.own.get(0), key, text), noticeMacs.get(i))) {
        return noticeEpoch;
      }
    }
    return 0;
  }

  private String prove(Matcher challenge, String transcript) {
    NodeKey own = find(secrets.own, challenge.group(1));
    for (String other : peerKeys) {
      String mac =
          own != null && secrets.trusted.contains(other)
              ? crypto.sign(own, other, ProofKeys.DIALER + transcript)
              : null;
      if (mac != null) {
        expected = "+PROVED " + crypto.sign(own, other, ProofKeys.ACCEPTOR + transcript);
        return "proof " + other + " " + mac;
      }
    }
    if (secrets.password == null) {
      return "proof " + NONE + " " + NONE;
    }
    String hash = PortableUsers.hash(secrets.password);
    expected = "+PROVED " + crypto.sign(hash, ProofKeys.ACCEPTOR + transcript);
    return "proof " + NONE + " " + crypto.clientProof(secrets.password, hash, transcript);
  }

  private String describe(String reply) {
    if (challenged && !reply.startsWith("-")) {
      return "it cannot prove that it knows this node's password";
    }
    if (!challenged && (reply.equals("+UNKNOWN") || reply.startsWith("-WRONGPASS"))) {
      return "it runs without vigil-group";
    }
    String shown = reply.substring(1, Math.min(reply.length(), SHOWN_CHARACTERS));
    return shown.replaceAll("[^ -~]", "?");
  }

  /** At the end: true if the peer has let this end in, with or without a proof of its own. */
  public boolean isAdmitted() {
    return admitted;
  }

  /** At the end: why the peer is not known to be a member; null if it is. */
  public String problem() {
    return problem;
  }
}
