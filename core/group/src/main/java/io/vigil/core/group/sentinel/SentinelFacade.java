package io.vigil.core.group.sentinel;

import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.ALLOW_BUSY;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_MULTI;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Address;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Settings;
import io.vigil.core.group.Group;
import io.vigil.core.group.health.SpareVerdict;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.Session;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Handler;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The SENTINEL command of a group's node. Applications send the lookups as their data user, so
 * these are in {@code @connection} rather than {@code @admin}.
 */
public final class SentinelFacade {
  private static final List<String> HELP =
      List.of(
          "GET-MASTER-ADDR-BY-NAME <name>",
          "    Return the address of the primary, or of the last one while there is none.",
          "MASTER <name> | MASTERS",
          "    Describe the primary.",
          "REPLICAS <name>",
          "    Describe the replicas.",
          "SENTINELS <name>",
          "    Describe the other nodes, which answer these commands too.",
          "CKQUORUM <name>",
          "    Check that the group can lose any one node now.",
          "MYID",
          "    Return the run id of this node.",
          "FAILOVER <name> [COORDINATED]",
          "    Hand the role of the primary to the best replica.");

  private final Group group;
  private final Settings settings;
  private final Descriptions descriptions;

  /** {@code forwarded} gives a channel's message to the subscribers that are between primaries. */
  public SentinelFacade(
      Group group,
      Settings settings,
      Services services,
      BiConsumer<ByteString, ByteString> forwarded) {
    this.group = group;
    this.settings = settings;
    this.descriptions = new Descriptions(group, settings, services.env().clock());
    SentinelEvents events = new SentinelEvents(group, descriptions, services.pubSub(), forwarded);
    group.onPrimaryChange(
        (before, now) -> events.primaryChanged(descriptions.primaryChanged(now), now));
    group.onEvent(events::happened);
    group.health().bindSentinelClients(events::subscriberFlags);
    services.access().openWithoutPassword(new OpenDiscovery(settings));
  }

  /**
   * True for a connection that uses this node as a Sentinel, and so should outlive a change of its
   * role: Jedis would subscribe again only after five seconds.
   */
  public static boolean isDiscovery(Session session) {
    return SentinelEvents.isSubscriber(session)
        || (session.lastCommand() != null
            && session.lastCommand().spec().group() == CommandGroup.SENTINEL);
  }

  /** True for a channel or pattern by which clients receive Sentinel events. */
  public static boolean isEvent(String name) {
    return OpenDiscovery.EVENTS.contains(name);
  }

  public CommandSpec declaration() {
    List<CommandSpec> subcommands = new ArrayList<>(lookups());
    subcommands.add(
        subcommand("failover", -3, "Hands the role of the primary to the best replica.")
            .flags(ADMIN, NO_MULTI)
            .arguments(groupName(), ArgumentSpec.flag("coordinated", "COORDINATED").optional())
            .handler(this::failover));
    subcommands.addAll(refusals());
    return command("sentinel")
        .routing(Routing.THIS_NODE_ONCE)
        .group(CommandGroup.SENTINEL)
        .since("2.8.4")
        .arity(-2)
        .summary("Answers Sentinel clients for this node's group.")
        .complexity("That of the subcommand")
        .container(subcommands.toArray(CommandSpec[]::new));
  }

  private List<CommandSpec> lookups() {
    String address = "Returns the address of the primary.";
    String primary = "Describes the primary.";
    String replicas = "Describes the replicas.";
    return List.of(
        lookup("get-master-addr-by-name", 3, address, this::address),
        lookup("get-primary-addr-by-name", 3, address, this::address),
        lookup("master", 3, primary, this::primary),
        lookup("primary", 3, primary, this::primary),
        lookup("masters", 2, primary, this::primaries),
        lookup("primaries", 2, primary, this::primaries),
        lookup("replicas", 3, replicas, this::replicas),
        lookup("slaves", 3, replicas, this::replicas),
        lookup("sentinels", 3, "Describes the other nodes as Sentinels.", this::sentinels),
        lookup("ckquorum", 3, "Checks that the group can lose a node.", this::checkQuorum),
        lookup("myid", 2, "Returns the run id.", in -> in.reply().bulk(in.services().runId())),
        lookup("help", 2, "Lists the subcommands.", in -> Help.reply(in, HELP)));
  }

  /**
   * IS-MASTER-DOWN-BY-ADDR is left unknown: the right to it would let a user send the Sentinels'
   * control messages.
   */
  private static List<CommandSpec> refusals() {
    String members = "its nodes are set by vigil-group";
    String settings = "use CONFIG GET and CONFIG SET";
    String noSentinel = "it has no Sentinels";
    return List.of(
        refusal("monitor", members),
        refusal("remove", members),
        refusal("reset", members),
        refusal("set", settings),
        refusal("config", settings),
        refusal("flushconfig", "use CONFIG REWRITE"),
        refusal("info-cache", "send INFO to each node"),
        refusal("pending-scripts", noSentinel),
        refusal("debug", noSentinel),
        refusal("simulate-failure", noSentinel));
  }

  private static CommandSpec.Builder subcommand(String name, int arity, String summary) {
    return command(name)
        .group(CommandGroup.SENTINEL)
        .since("2.8.4")
        .arity(arity)
        .flags(NOSCRIPT, STALE)
        .summary(summary)
        .complexity("O(N) for N nodes");
  }

  private static CommandSpec lookup(
      String name, int arity, String summary, Handler<Invocation> handler) {
    return subcommand(name, arity, summary)
        .flags(LOADING, ALLOW_BUSY)
        .categories(AclCategory.CONNECTION)
        .arguments(arity == 3 ? new ArgumentSpec[] {groupName()} : new ArgumentSpec[0])
        .handler(handler);
  }

  private static CommandSpec refusal(String name, String advice) {
    String error =
        "ERR SENTINEL " + name.toUpperCase(Locale.ROOT) + " does not apply to a group: " + advice;
    return subcommand(name, -2, "Does not apply to a group.")
        .flags(ADMIN)
        .handler(
            (Invocation in) -> {
              throw new CommandError(error);
            });
  }

  private static ArgumentSpec groupName() {
    return ArgumentSpec.arg("master-name", ArgumentSpec.Type.STRING);
  }

  private void checkName(Invocation in) {
    if (!in.text(2).equals(group.name())) {
      throw new CommandError("ERR No such master with that name");
    }
  }

  /** Nil means an unknown name, and go-redis passes it on as if a key were missing. */
  private void address(Invocation in) {
    if (!in.text(2).equals(group.name())) {
      in.reply().nullArray();
      return;
    }
    Address primary = descriptions.namedPrimary();
    in.reply().array(2);
    in.reply().bulk(primary.host());
    in.reply().bulkInteger(primary.port());
  }

  /** node-redis asks another node after an error, but the same one again after s_down. */
  private void primary(Invocation in) {
    checkName(in);
    if (group.primaryForClients() == null
        && group.health().verdict().outcome() == SpareVerdict.Outcome.NO_MAJORITY) {
      throw new CommandError("NOQUORUM This node knows of no primary: ask another one");
    }
    write(descriptions.primary(in.session()), in.reply());
  }

  /** Never an error, on which redis-py would not ask another node. */
  private void primaries(Invocation in) {
    writeAll(List.of(descriptions.primary(in.session())), in.reply());
  }

  private void replicas(Invocation in) {
    checkName(in);
    writeAll(descriptions.replicas(in.session()), in.reply());
  }

  private void sentinels(Invocation in) {
    checkName(in);
    writeAll(descriptions.sentinels(in.session()), in.reply());
  }

  private void checkQuorum(Invocation in) {
    checkName(in);
    SpareVerdict verdict = group.health().verdict();
    boolean strict = settings.vigilGroupStrictCkquorum.get();
    // A node that is still loading knows the voters only from their heartbeats.
    long voters =
        group.isLoading()
            ? group.members().stream().filter(each -> each.isVoter() && each.isReachable()).count()
            : verdict.reachable();
    String usable = (strict ? verdict.spares() : voters) + " usable Sentinels. ";
    if (strict ? !verdict.canLoseNode() : voters < verdict.majority()) {
      throw new CommandError("NOQUORUM " + usable + verdict.obstacle());
    }
    String note = verdict.canLoseNode() ? "" : ". " + verdict.obstacle();
    if (group.isLoading()) {
      note = ". This node is still loading";
    } else if (verdict.primary() != null && verdict.reachable() == verdict.majority()) {
      note = ". Without the primary, the voters that reply have no majority";
    }
    in.reply().simple("OK " + usable + "Quorum and failover authorization can be reached" + note);
  }

  private void failover(Invocation in) {
    checkName(in);
    if (in.count() > 4 || (in.count() == 4 && !in.is(3, "COORDINATED"))) {
      throw CommandError.SYNTAX;
    }
    boolean leads = group.self() != null && group.self().equals(group.primary());
    String error = leads ? group.plannedFailover().request() : group.plannedFailover().obstacle();
    if (error != null) {
      throw new CommandError(error);
    }
    if (leads) {
      in.reply().ok();
      return;
    }
    Deferred later = in.defer();
    group
        .plannedFailover()
        .askPrimary(
            refusal ->
                later.complete(refusal == null ? ReplyWriter::ok : reply -> reply.error(refusal)));
  }

  private static void writeAll(List<Map<String, Object>> nodes, ReplyWriter reply) {
    reply.array(nodes.size());
    nodes.forEach(fields -> write(fields, reply));
  }

  private static void write(Map<String, Object> fields, ReplyWriter reply) {
    reply.map(fields.size());
    fields.forEach(
        (name, value) -> {
          reply.bulk(name);
          reply.bulk(value.toString());
        });
  }
}
