package io.vigil.core.role;

import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.ALLOW_BUSY;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.consensus.ConsensusRequests;
import io.vigil.core.consensus.ReplconfArguments;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.ReplconfVerbs;
import io.vigil.core.spec.ReplconfVerbs.Right;
import io.vigil.core.spec.ReplconfVerbs.Verb;
import io.vigil.core.spec.Routing;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * REPLCONF, which carries the private protocol between nodes. A verb that is not listed is refused.
 */
final class ReplconfCommand {
  private final Replication node;
  private final PrimarySide primary;
  private final ReplconfVerbs verbs;

  ReplconfCommand(Replication node, SentinelOrders orders, ReplconfVerbs verbs) {
    this.node = node;
    this.primary = node.primary;
    this.verbs = verbs;
    ConsensusRequests consensus = new ConsensusRequests(node.consensus());
    add("ACK", Right.NONE, false, this::acknowledged);
    add("GETACK", Right.NONE, false, this::acknowledgementWanted);
    option(
        "LISTENING-PORT", (in, i) -> primary.listeningPort(in.session(), (int) in.integer(i + 1)));
    option("IP-ADDRESS", this::address);
    option("CAPA", (in, i) -> primary.capability(in.session(), in.text(i + 1)));
    option("VERSION", (in, i) -> primary.version(in.session(), in.text(i + 1)));
    option("RDB-ONLY", this::rdbOnly);
    option("RDB-FILTER-ONLY", this::rdbFilter);
    request("VOTER", Right.REPLICA, consensus::voter);
    request("REDIAL", Right.REPLICA, this::redial);
    request("VERIFY", Right.REPLICA, node.verification::replconf);
    request("HISTORY", Right.REPLICA, in -> ifBound(node.historyRequests, in));
    request("SHARD", Right.REPLICA, in -> ifBound(node.shardRequests, in));
    request("SHARED-CHECK", Right.REPLICA, in -> ifBound(node.sharedChecks, in));
    request("SHARED-FILES", Right.REPLICA, in -> ifBound(node.sharedFiles, in));
    request("SHARED-USERS", Right.ADMIN, in -> ifBound(node.sharedUsers, in));
    request("SHARED", Right.ADMIN, in -> ifBound(node.sharedEdits, in));
    request("GROUP", Right.SENTINEL, orders::group);
    request("LEASE", Right.SENTINEL, this::lease);
    request("FENCE", Right.SENTINEL, orders::fence);
    request("CATCHUP", Right.SENTINEL, orders::resolve);
    request("PROMOTE", Right.SENTINEL, orders::resolve);
    request("UNFENCE", Right.SENTINEL, orders::resolve);
    request("HANDOVER", Right.SENTINEL, orders::handOver);
    request("PEERS", Right.SENTINEL, consensus::toManager);
    request("NOMINATE", Right.SENTINEL, consensus::toManager);
  }

  private void option(String name, ObjIntConsumer<Invocation> handler) {
    add(name, Right.NONE, true, handler);
  }

  private void request(String name, Right right, Consumer<Invocation> handler) {
    add(name, right, false, (in, i) -> handler.accept(in));
  }

  private void add(String name, Right right, boolean isOption, ObjIntConsumer<Invocation> handler) {
    verbs.all().add(new Verb(name, right, isOption, (in, i) -> handler.accept((Invocation) in, i)));
  }

  CommandSpec spec() {
    return command("replconf")
        .routing(Routing.LINK)
        .group(CommandGroup.SERVER)
        .since("3.0.0")
        .arity(-1)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE, ALLOW_BUSY)
        .systemCommand()
        .audit(Audit.NEVER)
        .summary("Configures a replication link. Internal.")
        .complexity("O(1)")
        .handler(this::replconf);
  }

  private void replconf(Invocation in) {
    if (in.count() % 2 == 0) {
      throw CommandError.SYNTAX;
    }
    for (int i = 1; i < in.count(); i += 2) {
      Verb verb = verbs.find(in.arguments(), i);
      // Access control has seen only the first verb.
      if (verb == null || (i > 1 && verb.right() != Right.NONE)) {
        throw unrecognized(in, i);
      }
      verb.handler().accept(in, i);
      if (!verb.isOption()) {
        return;
      }
    }
    in.reply().ok();
  }

  private static CommandError unrecognized(Invocation in, int i) {
    return new CommandError(Phrase.UNKNOWN_REPLCONF.error(": " + in.text(i)));
  }

  /** Only some modes have these handlers. Each takes one argument. */
  private static void ifBound(Consumer<Invocation> handler, Invocation in) {
    if (handler == null || in.count() != 3) {
      throw unrecognized(in, 1);
    }
    handler.accept(in);
  }

  private void acknowledged(Invocation in, int i) {
    if (in.isInteger(i + 1)) {
      // Replicas since 7.2 that have an append-only file tell what is safe there.
      boolean saves = i + 3 < in.count() && in.is(i + 2, "FACK") && in.isInteger(i + 3);
      long savedOffset = saves ? in.integer(i + 3) : -1;
      primary.acknowledged(in.session(), in.integer(i + 1), savedOffset);
      int more = saves ? i + 4 : i + 2;
      if (more + 3 >= in.count()) {
        return;
      }
      if (in.is(more, "DISK") && in.is(more + 2, "NODE") && primary.isReplica(in.session())) {
        node.fitness.reported(in.session(), in.text(more + 1), in.text(more + 3));
        boolean barred =
            more + 5 < in.count() && in.is(more + 4, "CANDIDATE") && in.is(more + 5, "0");
        node.inSync.reported(primary.of(in.session()), !barred);
      } else if (in.is(more, "USAGE") && primary.isReplica(in.session())) {
        node.readReports.accept(in.text(more + 1), in.text(more + 3));
      } else if (in.is(more, "GRAPH")
          && in.isInteger(more + 3)
          && primary.isReplica(in.session())) {
        node.graphRequests.accept(in.text(more + 1), in.integer(more + 3));
      }
    }
  }

  private void acknowledgementWanted(Invocation in, int i) {
    if (in.origin() == Origin.PRIMARY_LINK) {
      node.replica.acknowledgementWanted();
      node.verification.markerReceived(in.text(i + 1));
      if (i + 3 < in.count() && in.is(i + 2, "VIEW")) {
        node.consensus().received(in.text(i + 3));
      } else if (i + 5 < in.count() && in.is(i + 2, "AT") && node.consensus().isWitness()) {
        String view = i + 7 < in.count() && in.is(i + 6, "VIEW") ? in.text(i + 7) : null;
        node.member.positionReceived(in.integer(i + 3), in.integer(i + 5), view);
      }
    }
  }

  private void address(Invocation in, int i) {
    if (!primary.announcedAddress(in.session(), in.text(i + 1))) {
      throw new CommandError(
          String.format(
              Locale.ROOT,
              "ERR REPLCONF ip-address provided by replica instance is too long: %d bytes",
              in.text(i + 1).length()));
    }
  }

  private void rdbOnly(Invocation in, int i) {
    long only = in.integer(i + 1);
    if (only != 0 && only != 1) {
      throw new CommandError("ERR value is out of range, value must between 0 and 1");
    }
    primary.onlyDataFile(in.session(), only == 1);
  }

  private void rdbFilter(Invocation in, int i) {
    String wanted = in.text(i + 1).strip();
    if (!wanted.isEmpty() && !wanted.equalsIgnoreCase("functions")) {
      throw new CommandError("ERR Unsupported rdb-filter-only option: " + wanted);
    }
    primary.withoutKeys(in.session(), !wanted.isEmpty());
  }

  private void redial(Invocation in) {
    if (in.count() != 5 || !in.is(3, "FROM")) {
      throw unrecognized(in, 1);
    }
    in.reply().bulk(primary.redial().isSafe(in.text(2), in.integer(4)) ? "yes" : "no");
  }

  /**
   * {@code REPLCONF LEASE sentinel [RUN run-id SINCE ms] [FOR ms] [AT address NEEDED n [HAS
   * version]] [LEFT 1]}: a Sentinel grants or revokes its lease, and is told the moment from which
   * it may grant the next. With AT, it makes a {@link SentinelQuorum.Statement}, and also gets the
   * in-sync set.
   */
  private void lease(Invocation in) {
    String sentinel = in.text(2);
    String run = "";
    long sinceMs = 0;
    long forMs = -1;
    Address address = null;
    long needed = 0;
    long version = -1;
    for (int i = 3; i < in.count(); i += 2) {
      switch (in.text(i).toUpperCase(Locale.ROOT)) {
        case "RUN" -> run = in.text(i + 1);
        case "SINCE" -> sinceMs = in.integer(i + 1);
        case "FOR" -> forMs = in.integer(i + 1);
        case "AT" -> address = Address.parse(in.text(i + 1));
        case "NEEDED" -> needed = ReplconfArguments.number(in.text(i + 1));
        case "HAS" -> version = ReplconfArguments.number(in.text(i + 1));
        case "LEFT" -> node.sentinels.left(sentinel);
        default -> throw new CommandError("ERR Unrecognized REPLCONF LEASE option: " + in.text(i));
      }
    }
    if (forMs == 0) {
      node.lease.takeBack(sentinel);
    } else if (forMs > 0) {
      node.lease.lend(sentinel, run, sinceMs, forMs);
    }
    boolean states = address != null && !node.lineage.isClustered();
    if (states) {
      node.sentinels.heard(
          sentinel, new SentinelQuorum.Statement(in.session(), address, needed, version));
    }
    ReplyWriter reply = in.reply();
    reply.array(states ? 3 : 2);
    reply.bulk(node.lease.runId());
    reply.integer(node.lease.nowMs());
    if (states) {
      reply.bulk(node.inSync.published().encode());
    }
  }
}
