package io.vigil.core.shared;

import static io.vigil.core.link.NodeProof.NONE;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.PortableUsers;
import io.vigil.core.acl.User;
import io.vigil.core.base.Generations;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.env.Entropy;
import io.vigil.core.link.NodeKey;
import io.vigil.core.link.NodeProof;
import io.vigil.core.link.ProofKeys;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.role.GroupMember;
import io.vigil.core.role.Replication;
import io.vigil.core.role.Voters;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The accepting end of a {@link NodeProof}, and the connections that have begun one. */
final class NodeLogins {
  private static final Pattern HELLO =
      Pattern.compile("hello (\\S+) (\\S+) (\\S+) (" + NodeProof.KEYS + ") (\\S+)");
  private static final Pattern PROOF = Pattern.compile("proof (\\S+) (-|[0-9a-f]+)");
  private static final int MAX_HELLO_BYTES = 2048;
  private static final int MAX_PROOF_BYTES = 16 * 1024;
  private static final int MOST_PASSWORDS = 16;

  private static final CommandError WRONG_SECRET =
      new CommandError(
          "WRONGPASS The two nodes share neither a key nor a password. Put the group's current"
              + " requirepass, or masteruser and masterauth, into the configuration of both."
              + " A new machine cannot introduce them: first add them with ACL SETUSER.");

  /** One connection's hello, and what it has proved since. */
  private static final class Login {
    String userName;
    String dialed;
    boolean direct;
    boolean fromSelf;
    List<String> keys;
    String trustedKey;

    /** Null once it has been used. */
    String transcript;

    boolean proved;
    String passwordHash;
    String voterId = "";
  }

  private final Map<Session, Login> logins = new LinkedHashMap<>();
  private final VoterKeys keys;
  private final NodeProver prover;
  private final AccessControl access;
  private final Entropy entropy;
  private final Replication node;

  /** The address at which this process has reached itself, or null. */
  private String foundAt;

  NodeLogins(VoterKeys keys, NodeProver prover, Services services, Replication node) {
    this.keys = keys;
    this.prover = prover;
    this.access = services.access();
    this.entropy = services.env().entropy();
    this.node = node;
    services.sessions().onDeparture(this::forget);
  }

  /** Runs {@code AUTH "vigil node" message}; false if the message is no part of a proof. */
  boolean run(Invocation in) {
    String start = in.arguments().text(2, "hello ".length());
    if (!start.equals("hello ") && !start.equals("proof ")) {
      return false;
    }
    in.redact(2);
    boolean isHello = start.equals("hello ");
    Matcher message =
        (isHello ? HELLO : PROOF)
            .matcher(in.arguments().text(2, isHello ? MAX_HELLO_BYTES : MAX_PROOF_BYTES));
    if (!message.matches() || in.session().isRelayed() || in.session().peer() != null) {
      throw CommandError.SYNTAX;
    }
    in.reply().simple(isHello ? challenge(in.session(), message) : verify(in.session(), message));
    return true;
  }

  private String challenge(Session session, Matcher hello) {
    Login login = new Login();
    login.fromSelf = prover.hasDrawn(hello.group(1));
    login.dialed = hello.group(2);
    login.direct = hello.group(3).equals(session.connection().localAddress());
    login.keys = List.of(hello.group(4).split(",", -1));
    login.userName = hello.group(5);
    login.trustedKey =
        login.keys.stream().filter(key -> trusts(key, login.userName)).findFirst().orElse(NONE);
    String reply =
        String.join(
            " ", "CHALLENGE", entropy.nextId(), login.trustedKey, NodeProof.list(keys.own()));
    login.transcript = hello.group() + "\n" + reply;
    logins.put(session, login);
    return reply;
  }

  private boolean trusts(String key, String userName) {
    VoterKeys.Holder holder = keys.holderOf(key);
    User user = access.user(userName);
    return user != null
        && user.isEnabled()
        && user.mayRun("psync")
        && (key.equals(keys.current()) || (holder != null && holder.user().equals(userName)));
  }

  private String verify(Session session, Matcher proof) {
    Login login = logins.get(session);
    if (login == null || login.transcript == null) {
      throw CommandError.SYNTAX;
    }
    String transcript = login.transcript;
    login.transcript = null;
    User user = access.user(login.userName);
    boolean finds = login.fromSelf && foundAt == null;
    if (!finds && !isAddressedHere(login) && (user == null || !user.hasNoPassword())) {
      throw new CommandError("ERR The connection has led to another node than the one dialed");
    }
    String mac =
        proof.group(1).equals(NONE)
            ? byPassword(session, login, proof.group(2), transcript)
            : byKey(session, login, proof, transcript);
    login.proved = true;
    if (finds || (login.fromSelf && login.direct)) {
      foundAt = login.dialed;
    }
    if (session.identity().mayRun("psync")) {
      session.markProvedNode();
      takeKeys(login);
    }
    // A dialer with a password does not believe a node that has dropped its own.
    boolean unproved = mac.equals(NONE) && !proof.group(2).equals(NONE);
    return "PROVED " + mac + (unproved ? notice(login, transcript) : "");
  }

  /** Otherwise whatever listens at another address could pass a node's proof on to this one. */
  private boolean isAddressedHere(Login login) {
    if (login.direct || login.dialed.equalsIgnoreCase(foundAt)) {
      return true;
    }
    String self = prover.selfName();
    return self.isEmpty() || login.dialed.equalsIgnoreCase(self);
  }

  private String byKey(Session session, Login login, Matcher proof, String transcript) {
    NodeKey own = NodeProof.find(keys.own(), proof.group(1));
    ProofKeys crypto = prover.crypto;
    if (own == null
        || !trusts(login.trustedKey, login.userName)
        || !ProofKeys.matches(
            crypto.sign(own, login.trustedKey, ProofKeys.DIALER + transcript), proof.group(2))) {
      access.denyLogin(session, login.userName, "AUTH");
      throw refusal(login, transcript);
    }
    session.authenticated(access.user(login.userName));
    return crypto.sign(own, login.trustedKey, ProofKeys.ACCEPTOR + transcript);
  }

  private String byPassword(Session session, Login login, String proof, String transcript) {
    User user = access.user(login.userName);
    if (user != null && user.isEnabled() && user.hasNoPassword()) {
      session.authenticated(user);
      return NONE;
    }
    if (user != null && user.isEnabled() && proof.length() % 2 == 0) {
      for (String hash : user.passwords().stream().limit(MOST_PASSWORDS).toList()) {
        String clientKey = prover.crypto.clientKey(proof, hash, transcript);
        if (ProofKeys.matches(hash, PortableUsers.hash(clientKey))) {
          login.passwordHash = hash;
          session.authenticated(user);
          return prover.crypto.sign(hash, ProofKeys.ACCEPTOR + transcript);
        }
      }
    }
    access.denyLogin(session, login.userName, "AUTH");
    throw refusal(login, transcript);
  }

  private CommandError refusal(Login login, String transcript) {
    return new CommandError(WRONG_SECRET.text() + notice(login, transcript));
  }

  /** The dialer may still serve, unaware that an operator has replaced and then locked it out. */
  private String notice(Login login, String transcript) {
    Voters voters = new Voters(node);
    if (Generations.of(voters.epoch()) == 0) {
      return "";
    }
    String notice = NodeProof.notice(voters.group(), voters.epoch(), transcript);
    List<String> macs =
        keys.own().stream().map(own -> prover.crypto.sign(own, login.keys.get(0), notice)).toList();
    return macs.contains(null) ? "" : " FORCED " + voters.epoch() + " " + String.join(",", macs);
  }

  /** A node announces a new key by logging in again, while its other links stay open. */
  private void takeKeys(Login login) {
    keys.met(login.keys.get(0), login.userName);
    for (Login other : logins.values()) {
      if (other.userName.equals(login.userName) && login.keys.indexOf(other.keys.get(0)) > 0) {
        other.keys = login.keys;
      }
    }
    identify(login);
  }

  private void identify(Login login) {
    for (String key : login.keys) {
      VoterKeys.Holder holder = keys.holderOf(key);
      if (holder != null && !holder.voterId().isEmpty()) {
        login.voterId = holder.voterId();
      }
    }
  }

  /** The voter that has logged in on {@code session}, or the empty string. */
  String voterIdOf(Session session) {
    Login login = logins.get(session);
    return login == null || !login.proved ? "" : login.voterId;
  }

  /** Closes connections whose login would fail now, such as those of a removed node. */
  void closeOutdated(boolean onlyReplicas) {
    for (Session session : List.copyOf(logins.keySet())) {
      Login login = logins.get(session);
      if (login != null
          && login.proved
          && (!onlyReplicas || session.peer() instanceof Replica)
          && !isCurrent(login)) {
        session.close("its login as a node is no longer valid");
      }
    }
  }

  private boolean isCurrent(Login login) {
    identify(login);
    User user = access.user(login.userName);
    VoterKeys.Holder holder = keys.holderOf(login.keys.get(0));
    boolean moved = holder != null && !holder.user().equals(login.userName);
    if (user == null || (moved && !SharedCommands.isFitForNodes(user))) {
      return false;
    }
    if (user.hasNoPassword()) {
      return true;
    }
    return isAddressedHere(login)
        && (!keys.isKeyed()
            || NodeProof.find(keys.own(), login.trustedKey) != null
            || keys.hasKey(login.voterId)
            || user.passwords().contains(login.passwordHash));
  }

  // ---- on the primary

  /** True if a member replicates as this user. */
  boolean hasReplicaAs(String user) {
    return logins.keySet().stream()
        .anyMatch(
            session ->
                session.peer() instanceof Replica replica
                    && node.isMember(GroupMember.voterId(replica))
                    && session.identity().name().equals(user));
  }

  private void forget(Session session) {
    Login login = logins.remove(session);
    if (login != null && !node.role.isReplica()) {
      offer(session, login);
    }
  }

  /** Returns the voter id of a replica's link, or else the empty string. */
  private String offer(Session session, Login login) {
    if (!(session.peer() instanceof Replica replica)
        || session.needsAuthentication()
        || !session.identity().mayRun("psync")) {
      return "";
    }
    String voterId = GroupMember.voterId(replica);
    keys.offer(voterId, login.keys.get(0), session.identity().name());
    return voterId;
  }

  /** Offers the keys of this node and its replicas, and returns their voter ids. */
  private Set<String> offerConnected() {
    Set<String> voterIds = new TreeSet<>(List.of(node.voterId()));
    logins.forEach((session, login) -> voterIds.add(offer(session, login)));
    keys.offer(node.voterId(), keys.current(), prover.user());
    return voterIds;
  }

  List<SharedRecord> changes() {
    offerConnected();
    return keys.changes();
  }

  List<SharedRecord> revocations() {
    return keys.revocations(offerConnected());
  }
}
