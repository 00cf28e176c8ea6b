package io.vigil.core.role;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.BARRIER;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.vigil.core.spec.CommandFlag.NO_MULTI;
import static io.vigil.core.spec.CommandFlag.SPANS_GROUP;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandFlag.TELLS_OF_INPUT;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.Confirmation;
import io.vigil.core.consensus.ConsistencyCommand;
import io.vigil.core.env.Env;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.replication.primary.WaitingClients;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.LoggedClient;
import io.vigil.core.session.Session;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.ReplconfVerbs;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import io.vigil.core.spec.Routing.Node;
import java.util.List;

/**
 * Commands of replication: PSYNC, SYNC, REPLCONF, REPLICAOF, ROLE, WAIT, WAITAOF, FAILOVER. They
 * act on one node's replication, so a node makes its own.
 */
public final class ReplicationCommands {
  private static final CommandError WRONG_PORT = new CommandError("ERR Invalid master port");

  private static final CommandError NO_OWN_FILE =
      new CommandError(
          "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");

  private final Replication node;
  private final Env env;
  private final AppendOnlyFile appendOnlyFile;
  private final PrimarySide primary;
  private final ReplicaSide replica;
  private final NodeRole role;
  private final HandOver failover;
  private final SentinelOrders orders;

  /** The outcome of its confirmation while a PSYNC FAILOVER runs again; otherwise null. */
  private Boolean handOverConfirmed;

  public ReplicationCommands(Replication node) {
    this.node = node;
    this.env = node.env;
    this.appendOnlyFile = node.aof;
    this.primary = node.primary;
    this.replica = node.replica;
    this.role = node.role;
    this.failover = node.handOver;
    this.orders = new SentinelOrders(node);
  }

  /** All commands of this file. */
  public List<CommandSpec> all(ReplconfVerbs verbs) {
    return List.of(
        psyncSpec(),
        syncSpec(),
        new ReplconfCommand(node, orders, verbs).spec(),
        replicaofSpec("replicaof", "5.0.0"),
        replicaofSpec("slaveof", "1.0.0"),
        roleSpec(),
        waitSpec(),
        waitAofSpec(),
        failoverSpec(),
        new ConsistencyCommand(node.consensus(), node.inSync::acceptLoss).spec());
  }

  // ---- PSYNC and SYNC

  private CommandSpec psyncSpec() {
    return command("psync")
        .routing(Routing.LINK)
        .group(CommandGroup.SERVER)
        .since("2.8.0")
        .arity(-3)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI, BARRIER, SPANS_GROUP)
        .arguments(arg("replicationid", STRING), arg("offset", INTEGER))
        .audit(Audit.NEVER)
        .summary("Requests a partial or full resync. Sent by replicas.")
        .handler(this::psync);
  }

  private void psync(Invocation in) {
    if (primary.isReplica(in.session())) {
      return;
    }
    refuseOnWitness();
    if (in.count() > 3 && in.is(3, "FAILOVER")) {
      if (awaitsConfirmation(in)) {
        return;
      }
      takeOver(in);
    } else if (role.isReplica()) {
      // A primary that asks for the outcome of its hand-over must get a final answer.
      primary.closeEarlierHandshakes(in.session());
    }
    refuseUnlessServing(in);
    if (!in.isInteger(2)) {
      env.log()
          .warning(
              "Replica "
                  + in.session().connection().remoteAddress()
                  + " asks for synchronization but with a wrong offset");
    }
    primary.requireTypes(in.session(), in.text(1), in.integer(2));
    node.member.admit(primary.of(in.session()), in.text(1), in.integer(2));
    if (GroupMember.isWitness(primary.of(in.session()))) {
      primary.witnesses.accept(primary.of(in.session()));
      return;
    }
    primary.psync(in.session(), in.text(1), in.integer(2));
    node.restart.replicaAttached();
    node.inSync.attached(primary.of(in.session()));
  }

  /** In strong mode the request waits until the primary says that it has stepped down. */
  private boolean awaitsConfirmation(Invocation in) {
    Session session = in.session();
    Confirmation confirmation = node.consensus().confirmation();
    if (!role.isReplica() || !confirmation.isNeededFor(session.identity())) {
      return false;
    }
    if (handOverConfirmed == null) {
      Runnable runAgain = session.input().suspend(in.arguments());
      confirmation.ofHandOver(
          outcome -> {
            handOverConfirmed = outcome;
            runAgain.run();
            handOverConfirmed = null;
          });
    } else if (!handOverConfirmed) {
      throw new CommandError("ERR PSYNC FAILOVER refused: the primary has not stepped down.");
    }
    return handOverConfirmed == null;
  }

  /**
   * PSYNC id offset FAILOVER: the primary, which has stopped writing, asks this replica to take its
   * place.
   */
  private void takeOver(Invocation in) {
    String id = in.text(1);
    env.log().warning("Failover request received for replid " + id + ".");
    if (!role.isReplica()) {
      throw new CommandError("ERR PSYNC FAILOVER can't be sent to a master.");
    }
    if (!id.equalsIgnoreCase(primary.stream().id())) {
      throw new CommandError("ERR PSYNC FAILOVER replid must match my replid.");
    }
    boolean behind = in.isInteger(2) && in.integer(2) > primary.stream().offset() + 1;
    if (behind && replica.silentMs() == Long.MAX_VALUE) {
      throw new CommandError("ERR PSYNC FAILOVER refused: this node has restarted with less data.");
    }
    if (node.fence.isActive()) {
      throw new CommandError("ERR PSYNC FAILOVER refused: a Sentinel is choosing a primary.");
    }
    String objection = node.entry.objectionToPromotion();
    if (objection != null) {
      env.log().warning("The failover request is refused: " + objection + ".");
      throw new CommandError("ERR PSYNC FAILOVER refused: " + objection + ".");
    }
    role.lead(Cause.TAKE_OVER, 0);
    env.log().notice("MASTER MODE enabled (failover request from '" + lineOf(in.session()) + "')");
  }

  private String lineOf(Session session) {
    return LoggedClient.of(env.log(), session, env.clock().monotonicMs());
  }

  /** After an ERR, a stock replica would try SYNC. */
  private void refuseOnWitness() {
    if (node.consensus().isWitness()) {
      throw new CommandError("NOMASTERLINK Can't SYNC from a witness, which has no data");
    }
  }

  private void refuseUnlessServing(Invocation in) {
    if (failover.isActive()) {
      throw new CommandError("NOMASTERLINK Can't SYNC while failing over");
    }
    if (node.service.isRestoring()) {
      primary.admitDuringRestore(in.session());
    }
    // A fenced replica lets the one that is about to be promoted catch up.
    boolean betweenVoters =
        node.safeguards().electsPrimary() && primary.of(in.session()).voter() != null;
    boolean fenced = (replica.isSuspended() || betweenVoters) && replica.isResumable();
    // A restarted primary fetches from a replica that it has refused, and goes on refusing.
    boolean fetched = replica.isAheadOfPrimary() && !node.lineage.isManaged();
    if (role.isReplica() && !replica.isConnected() && !fenced && !fetched && !role.isFetching()) {
      throw new CommandError("NOMASTERLINK Can't SYNC while not connected with my master");
    }
    if (in.session().connection().output().pendingBytes() > 0) {
      throw new CommandError("ERR SYNC and PSYNC are invalid with pending output");
    }
  }

  private CommandSpec syncSpec() {
    return command("sync")
        .routing(Routing.LINK)
        .group(CommandGroup.SERVER)
        .since("1.0.0")
        .arity(1)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI, BARRIER, SPANS_GROUP)
        .audit(Audit.NEVER)
        .summary("Requests a full sync. Sent by older replicas and tools.")
        .handler(this::sync);
  }

  private void sync(Invocation in) {
    if (primary.isReplica(in.session())) {
      return;
    }
    refuseOnWitness();
    refuseUnlessServing(in);
    node.member.refuseWhileBehind();
    primary.requireTypes(in.session(), "?", -1);
    primary.sync(in.session());
  }

  // ---- REPLICAOF

  private CommandSpec replicaofSpec(String name, String since) {
    CommandSpec.Builder spec =
        command(name)
            .routing(Routing.THIS_NODE_ONCE)
            .group(CommandGroup.SERVER)
            .since(since)
            .arity(3)
            .flags(ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
            .arguments(
                oneOf(
                    "args",
                    block("host-port", arg("host", STRING), arg("port", INTEGER)),
                    block("no-one", flag("no", "NO"), flag("one", "ONE"))))
            .summary("Makes this node the replica of another one, or a primary.")
            .complexity("O(1)");
    if (name.equals("slaveof")) {
      spec.deprecated("5.0.0", "`REPLICAOF`");
    }
    return spec.handler(this::replicaof);
  }

  private void replicaof(Invocation in) {
    in.refuseInCluster("ERR REPLICAOF not allowed in cluster mode.");
    if (node.isSelfDirected()) {
      throw new CommandError(
          "ERR REPLICAOF not allowed in a vigil-group, which elects its primary. Use SENTINEL"
              + " FAILOVER to change it, or CONSISTENCY ACCEPT-LOSS if a majority is gone for"
              + " good");
    }
    in.session().markSentReplicaOf();
    boolean bySentinel = in.session().isSentinel();
    if (failover.isActive() && !bySentinel && !failover.yieldsToOperator()) {
      throw new CommandError("ERR REPLICAOF not allowed while failing over.");
    }
    if (in.is(1, "NO") && in.is(2, "ONE")) {
      node.safeguards().beforeReplicaOf(null, bySentinel);
      boolean wasReplica = role.isReplica();
      if (bySentinel) {
        node.safeguards().promote(0);
      } else {
        role.lead(Cause.OPERATOR_PROMOTION, 0);
      }
      failover.roleSet();
      if (wasReplica) {
        env.log().notice("MASTER MODE enabled (user request from '" + lineOf(in.session()) + "')");
      }
      in.reply().ok();
      return;
    }
    if (primary.isReplica(in.session())) {
      throw new CommandError("ERR Command is not valid when client is a replica.");
    }
    String host = in.text(1);
    long port = in.integer(2, WRONG_PORT);
    if (port < 0 || port > 65535) {
      throw WRONG_PORT;
    }
    Address source = new Address(host, (int) port);
    node.safeguards().beforeReplicaOf(source, bySentinel);
    Cause cause = bySentinel ? Cause.SENTINEL_REPLICAOF : Cause.OPERATOR_REPLICAOF;
    boolean changed = role.follow(cause, source);
    failover.roleSet();
    if (!changed) {
      env.log()
          .notice(
              "REPLICAOF would result into synchronization with the master we are already connected"
                  + " with. No operation performed.");
      in.reply().simple("OK Already connected to specified master");
      return;
    }
    env.log()
        .notice(
            "REPLICAOF "
                + host
                + ":"
                + port
                + " enabled (user request from '"
                + lineOf(in.session())
                + "')");
    in.reply().ok();
  }

  // ---- ROLE

  private CommandSpec roleSpec() {
    return command("role")
        .routing(Routing.THIS_NODE.on(Node.BY_LIBRARY))
        .group(CommandGroup.SERVER)
        .since("2.8.12")
        .arity(1)
        .flags(TELLS_OF_INPUT, NOSCRIPT, LOADING, STALE, FAST)
        .categories(AclCategory.ADMIN, AclCategory.DANGEROUS)
        .summary("Returns this node's replication role and state.")
        .complexity("O(1)")
        .handler(this::role);
  }

  private void role(Invocation in) {
    ReplyWriter reply = in.reply();
    if (role.isReplica()) {
      reply.array(5);
      reply.bulk("slave");
      reply.bulk(role.primary().host());
      reply.integer(role.primary().port());
      reply.bulk(replica.shownState().wireName());
      reply.integer(replica.isConnected() ? primary.stream().offset() : -1);
      return;
    }
    List<Replica> online = primary.replicas().stream().filter(Replica::isOnline).toList();
    reply.array(3);
    reply.bulk("master");
    reply.integer(primary.stream().offset());
    reply.array(online.size());
    for (Replica each : online) {
      reply.array(3);
      reply.bulk(each.address());
      reply.bulk(Integer.toString(each.listeningPort()));
      reply.bulk(Long.toString(each.acknowledgedOffset()));
    }
  }

  // ---- WAIT

  private CommandSpec waitSpec() {
    return command("wait")
        .routing(Routing.of(Kind.WAIT))
        .group(CommandGroup.GENERIC)
        .since("3.0.0")
        .arity(3)
        .flags(BARRIER)
        .categories(AclCategory.CONNECTION)
        .arguments(arg("numreplicas", INTEGER), arg("timeout", INTEGER))
        .tips("request_policy:all_shards", "response_policy:agg_min")
        .summary("Blocks until a number of replicas have acknowledged earlier writes.")
        .complexity("O(1)")
        .handler(this::waitForReplicas);
  }

  private void waitForReplicas(Invocation in) {
    if (role.isReplica()) {
      throw new CommandError(
          "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if"
              + " a replica is configured to be writable (which is not the default) writes to"
              + " replicas are just local and are not propagated.");
    }
    long wanted = in.integer(1);
    long timeoutMs = waitingMs(in, 2);
    long offset = primary.stream().offset();
    waitFor(
        in,
        timeoutMs,
        new WaitingClients.Goal() {
          @Override
          public boolean isReached() {
            return primary.acknowledgedBy(offset) >= wanted;
          }

          @Override
          public void answer(ReplyWriter reply) {
            reply.integer(primary.acknowledgedBy(offset));
          }
        });
  }

  private static long waitingMs(Invocation in, int index) {
    long timeoutMs =
        in.integer(index, new CommandError("ERR timeout is not an integer or out of range"));
    if (timeoutMs < 0) {
      throw new CommandError("ERR timeout is negative");
    }
    if (in.redisVersion().validatesStrictly()
        && timeoutMs > Long.MAX_VALUE - in.services().clock().wallMs()) {
      throw new CommandError("ERR timeout is out of range");
    }
    return timeoutMs;
  }

  private void waitFor(Invocation in, long timeoutMs, WaitingClients.Goal goal) {
    if (goal.isReached() || !in.mayBlock()) {
      goal.answer(in.reply());
    } else {
      primary.waiting().add(in.session(), goal, timeoutMs);
    }
  }

  private CommandSpec waitAofSpec() {
    return command("waitaof")
        .routing(Routing.of(Kind.WAIT))
        .group(CommandGroup.GENERIC)
        .since("7.2.0")
        .arity(4)
        .flags(BARRIER)
        .categories(AclCategory.CONNECTION)
        .arguments(arg("numlocal", INTEGER), arg("numreplicas", INTEGER), arg("timeout", INTEGER))
        .tips("request_policy:all_shards", "response_policy:agg_min")
        .summary("Blocks until earlier writes are fsynced to the AOF locally or on replicas.")
        .complexity("O(1)")
        .handler(this::waitForFiles);
  }

  private void waitForFiles(Invocation in) {
    long local = in.integer(1);
    if (local < 0 || local > 1) {
      throw new CommandError("ERR value is out of range, value must between 0 and 1");
    }
    long wanted = in.integer(2);
    if (wanted < 0) {
      throw new CommandError("ERR value is out of range, must be positive");
    }
    long timeoutMs = waitingMs(in, 3);
    if (role.isReplica()) {
      throw new CommandError(
          "ERR WAITAOF cannot be used with replica instances. Please also note that writes to"
              + " replicas are just local and are not propagated.");
    }
    if (local > 0 && !appendOnlyFile.isEnabled()) {
      throw NO_OWN_FILE;
    }
    long offset = primary.stream().offset();
    long mark = appendOnlyFile.mark();
    waitFor(
        in,
        timeoutMs,
        new WaitingClients.Goal() {
          @Override
          public boolean isReached() {
            return isHopeless() || saved() >= local && primary.savedBy(offset) >= wanted;
          }

          /** The file was turned off meanwhile. */
          private boolean isHopeless() {
            return local > 0 && !appendOnlyFile.isEnabled();
          }

          private int saved() {
            return appendOnlyFile.isSynced(mark) ? 1 : 0;
          }

          @Override
          public void answer(ReplyWriter reply) {
            if (isHopeless()) {
              reply.error(NO_OWN_FILE.text());
              return;
            }
            reply.array(2);
            reply.integer(saved());
            reply.integer(primary.savedBy(offset));
          }
        });
  }

  // ---- FAILOVER

  private CommandSpec failoverSpec() {
    return command("failover")
        .routing(Routing.THIS_NODE_ONCE)
        .group(CommandGroup.SERVER)
        .since("6.2.0")
        .arity(-1)
        .flags(ADMIN, NOSCRIPT, STALE)
        .arguments(
            block(
                    "target",
                    arg("host", STRING),
                    arg("port", INTEGER),
                    flag("force", "FORCE").optional())
                .token("TO")
                .optional(),
            flag("abort", "ABORT").optional(),
            arg("milliseconds", INTEGER).token("TIMEOUT").optional())
        .summary("Swaps roles with a replica in a coordinated failover.")
        .complexity("O(1)")
        .handler(this::failover);
  }

  private void failover(Invocation in) {
    in.refuseInCluster(
        "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.");
    if (in.count() == 2 && in.is(1, "ABORT")) {
      if (!failover.isActive()) {
        throw new CommandError("ERR No failover in progress.");
      }
      failover.abort("Failover manually aborted");
      in.reply().ok();
      return;
    }
    long timeoutMs = 0;
    boolean force = false;
    String host = null;
    long port = 0;
    for (int i = 1; i < in.count(); i++) {
      if (in.is(i, "TIMEOUT") && i + 1 < in.count() && timeoutMs == 0) {
        timeoutMs = in.integer(++i);
        if (timeoutMs <= 0) {
          throw new CommandError("ERR FAILOVER timeout must be greater than 0");
        }
      } else if (in.is(i, "TO") && i + 2 < in.count() && host == null) {
        host = in.text(i + 1);
        port = in.integer(i + 2);
        i += 2;
      } else if (in.is(i, "FORCE") && !force) {
        force = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    failover.request(
        host, (int) port, force, timeoutMs, in.session().isSentinel() ? in.session() : null);
    in.reply().ok();
  }
}
