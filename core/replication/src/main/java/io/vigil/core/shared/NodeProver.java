package io.vigil.core.shared;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.PortableUsers;
import io.vigil.core.acl.User;
import io.vigil.core.base.Address;
import io.vigil.core.command.common.Services;
import io.vigil.core.env.Env;
import io.vigil.core.link.NodeProof;
import io.vigil.core.link.ProofKeys;
import io.vigil.core.link.Prover;
import io.vigil.core.resp.Phrase;
import io.vigil.core.role.Replication;
import io.vigil.core.role.Voters;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/** What a group's node proves on the links that it dials. */
final class NodeProver implements Prover {
  /** The digest of the configured password, once the links' user has had it. */
  private static final String ACCEPTED = "accepted-password";

  /** Longer than the interval between two attempts. */
  private static final long REFUSAL_VALID_MS = 3_000;

  final ProofKeys crypto = new ProofKeys();

  private final VoterKeys keys;
  private final NodeFile file;
  private final AccessControl access;
  private final Env env;
  private final Replication node;

  /** Begins this process's nonces, so that it recognizes a connection from itself. */
  private final String noncePrefix;

  /** The peers whose refusal has been logged. */
  private final Set<Address> logged = new LinkedHashSet<>();

  private long refusedMs = Long.MIN_VALUE / 2;

  /**
   * The user of this node's key while its files introduce another {@code masteruser}, or null. The
   * node has to log in before it can report its files.
   */
  private String formerUser;

  /** True if the last refused login was as {@link #formerUser}, which may have ended meanwhile. */
  private boolean formerRefused;

  /** The user with which the link to the primary has logged in. */
  private String linkUser;

  NodeProver(VoterKeys keys, NodeFile file, Services services, Replication node) {
    this.keys = keys;
    this.file = file;
    this.access = services.access();
    this.env = services.env();
    this.node = node;
    this.noncePrefix = env.entropy().nextId();
  }

  @Override
  public NodeProof begin(Address dialed, String socketAddress) {
    if (node.followsOutsider() && dialed.equals(node.role.primary())) {
      return null;
    }
    return new NodeProof(
        secrets(), crypto, noncePrefix + env.entropy().nextId(), dialed, socketAddress);
  }

  @Override
  public boolean ended(Address dialed, NodeProof proof) {
    if (proof.problem() == null || (isOpen(user()) && proof.isAdmitted())) {
      logged.remove(dialed);
      return true;
    }
    Voters voters = new Voters(node);
    long forcedEpoch = proof.forcedEpoch(voters.group());
    if (forcedEpoch > 0) {
      // Later, since that may close the link which is calling.
      env.timers().schedule(0, () -> voters.heardOfEpoch(forcedEpoch));
    }
    if (proof.problem().startsWith("WRONGPASS")) {
      formerRefused = proof.user().equals(formerUser);
    }
    boolean isFull = Phrase.TOO_MANY_CLIENTS.begins(proof.problem());
    if (!isFull && isOpen(user())) {
      return true;
    }
    refusedMs = env.clock().monotonicMs();
    if (logged.add(dialed)) {
      env.log().warning("Cannot log in to the node at " + dialed + ": " + proof.problem());
    }
    return false;
  }

  @Override
  public boolean hasRefusals() {
    return env.clock().monotonicMs() - refusedMs < REFUSAL_VALID_MS;
  }

  /** Without a password there is nothing to prove. */
  private boolean isOpen(String name) {
    User user = access.user(name);
    return user != null && user.hasNoPassword();
  }

  @Override
  public NodeProof.Secrets secrets() {
    return new NodeProof.Secrets(user(), currentPassword(), keys.own(), keys.trusted());
  }

  /** The user that this node's links authenticate as. */
  String user() {
    return formerUser == null || formerRefused ? configuredUser() : formerUser;
  }

  /** Call while the live users are those of the files. */
  void findFormerUser(Map<String, String> noted) {
    VoterKeys.Holder holder =
        keys.own().stream()
            .map(key -> keys.holderOf(key.publicKey()))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (holder != null
        && !holder.user().equals(user())
        && admitsNode(access.user(user()))
        && !hasUser(noted::get)) {
      formerUser = holder.user();
    }
    linkUser = user();
  }

  /** Moves to the configured user once the group has it. The new link tells the primary. */
  void reviewUser(Entries entries) {
    if (formerUser != null && hasUser(entries::get)) {
      formerUser = null;
    }
    if (linkUser.equals(user()) || (formerUser == null && !admitsNode(access.user(user())))) {
      return; // CONFIG SET masterauth may be yet to come, so the working link stays.
    }
    if (node.role.isReplica()) {
      node.replica.reconnect();
    }
    linkUser = user();
  }

  private boolean hasUser(UnaryOperator<String> entries) {
    String rules = entries.apply(Kind.USER.entry(configuredUser()));
    User shared = rules == null ? null : access.portable().preview(configuredUser(), rules);
    // A node that has a password does not believe peers that have none.
    return admitsNode(shared) && (!shared.hasNoPassword() || isOpen(configuredUser()));
  }

  private boolean admitsNode(User user) {
    String password = Objects.requireNonNullElse(node.links.credentials().password(), "");
    return user != null && user.accepts(password) && user.mayRun("psync");
  }

  private String configuredUser() {
    return Objects.requireNonNullElse(node.links.credentials().user(), "default");
  }

  /** Null if the group has retired the configured one, which a removed node would know too. */
  private String currentPassword() {
    String password = node.links.credentials().password();
    boolean retired =
        password != null
            && !isAccepted(password)
            && digest(password).equals(file.notes.get(ACCEPTED));
    return retired ? null : password;
  }

  /** Remembers that the configured password is valid, to tell later that it has been retired. */
  void reviewPassword() {
    String password = node.links.credentials().password();
    if (password != null && isAccepted(password)) {
      file.notes.put(ACCEPTED, digest(password));
    }
  }

  private boolean isAccepted(String password) {
    User user = access.user(user());
    return user != null && user.passwords().contains(PortableUsers.hash(password));
  }

  private List<String> digest(String password) {
    return List.of(file.digest(user() + " " + password));
  }

  boolean hasDrawn(String nonce) {
    return nonce.startsWith(noncePrefix);
  }

  /** This node's address in its group, or empty while that is unknown. */
  String selfName() {
    return new Voters(node).ownName();
  }
}
