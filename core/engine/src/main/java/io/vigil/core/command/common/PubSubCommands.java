package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.PATTERN;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.CommandFlag.BARRIER;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.MAY_REPLICATE;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.PUBSUB;
import static io.vigil.core.spec.CommandFlag.SENTINEL;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandFlag.WHILE_SUBSCRIBED;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.ChannelUse;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;
import java.util.function.Consumer;

/** Publish and subscribe: channels, patterns, shard channels, and PUBSUB that looks at them. */
public final class PubSubCommands {
  private PubSubCommands() {}

  /** All commands of this file. */
  public static List<CommandSpec> all() {
    return List.of(
        SUBSCRIBE,
        PSUBSCRIBE,
        SSUBSCRIBE,
        UNSUBSCRIBE,
        PUNSUBSCRIBE,
        SUNSUBSCRIBE,
        PUBLISH,
        SPUBLISH,
        PUBSUB_CONTAINER);
  }

  public static final CommandSpec SUBSCRIBE =
      command("subscribe")
          .routing(Routing.of(Kind.SUBSCRIPTION))
          .group(CommandGroup.PUBSUB)
          .since("2.0.0")
          .arity(-2)
          .flags(PUBSUB, NOSCRIPT, LOADING, STALE, SENTINEL, BARRIER, WHILE_SUBSCRIBED)
          .channels(ChannelUse.SUBSCRIBE)
          .arguments(arg("channel", STRING).multiple())
          .summary("Subscribes to channels.")
          .complexity("O(N) for N channels named")
          .handler((Invocation in) -> subscribe(in, PubSub.Kind.CHANNEL));

  public static final CommandSpec PSUBSCRIBE =
      command("psubscribe")
          .routing(Routing.of(Kind.SUBSCRIPTION))
          .group(CommandGroup.PUBSUB)
          .since("2.0.0")
          .arity(-2)
          .flags(PUBSUB, NOSCRIPT, LOADING, STALE, SENTINEL, BARRIER, WHILE_SUBSCRIBED)
          .channels(ChannelUse.SUBSCRIBE_PATTERN)
          .arguments(block("pattern", arg("pattern", PATTERN)).multiple())
          .summary("Subscribes to channel patterns.")
          .complexity("O(N) for N patterns named")
          .handler((Invocation in) -> subscribe(in, PubSub.Kind.PATTERN));

  public static final CommandSpec SSUBSCRIBE =
      command("ssubscribe")
          .routing(Routing.of(Kind.SUBSCRIPTION))
          .group(CommandGroup.PUBSUB)
          .since("7.0.0")
          .arity(-2)
          .flags(PUBSUB, NOSCRIPT, LOADING, STALE, BARRIER, WHILE_SUBSCRIBED)
          .keys(key(1).range(-1, 1, 0).notKey())
          .channels(ChannelUse.SUBSCRIBE)
          .arguments(arg("shardchannel", STRING).multiple())
          .summary("Subscribes to shard channels.")
          .complexity("O(N) for N shard channels named")
          .handler((Invocation in) -> subscribe(in, PubSub.Kind.SHARD_CHANNEL));

  private static void subscribe(Invocation in, PubSub.Kind kind) {
    for (int i = 1; i < in.count(); i++) {
      in.services().pubSub().subscribe(in.session(), kind, ByteString.copyOf(in.arguments(), i));
    }
  }

  public static final CommandSpec UNSUBSCRIBE =
      command("unsubscribe")
          .routing(Routing.of(Kind.SUBSCRIPTION))
          .group(CommandGroup.PUBSUB)
          .since("2.0.0")
          .arity(-1)
          .flags(PUBSUB, NOSCRIPT, LOADING, STALE, SENTINEL, BARRIER, WHILE_SUBSCRIBED)
          .arguments(arg("channel", STRING).optional().multiple())
          .summary("Unsubscribes from the given channels, or from all.")
          .complexity("O(N) for N channels unsubscribed")
          .handler((Invocation in) -> unsubscribe(in, PubSub.Kind.CHANNEL));

  public static final CommandSpec PUNSUBSCRIBE =
      command("punsubscribe")
          .routing(Routing.of(Kind.SUBSCRIPTION))
          .group(CommandGroup.PUBSUB)
          .since("2.0.0")
          .arity(-1)
          .flags(PUBSUB, NOSCRIPT, LOADING, STALE, SENTINEL, BARRIER, WHILE_SUBSCRIBED)
          .arguments(arg("pattern", PATTERN).optional().multiple())
          .summary("Unsubscribes from the given patterns, or from all.")
          .complexity("O(N) for N patterns unsubscribed")
          .handler((Invocation in) -> unsubscribe(in, PubSub.Kind.PATTERN));

  public static final CommandSpec SUNSUBSCRIBE =
      command("sunsubscribe")
          .routing(Routing.of(Kind.SUBSCRIPTION))
          .group(CommandGroup.PUBSUB)
          .since("7.0.0")
          .arity(-1)
          .flags(PUBSUB, NOSCRIPT, LOADING, STALE, BARRIER, WHILE_SUBSCRIBED)
          .keys(key(1).range(-1, 1, 0).notKey())
          .arguments(arg("shardchannel", STRING).optional().multiple())
          .summary("Unsubscribes from the given shard channels, or from all.")
          .complexity("O(N) for N shard channels unsubscribed")
          .handler((Invocation in) -> unsubscribe(in, PubSub.Kind.SHARD_CHANNEL));

  private static void unsubscribe(Invocation in, PubSub.Kind kind) {
    PubSub pubSub = in.services().pubSub();
    if (in.count() == 1) {
      pubSub.unsubscribeAll(in.session(), kind);
      return;
    }
    for (int i = 1; i < in.count(); i++) {
      pubSub.unsubscribe(in.session(), kind, ByteString.copyOf(in.arguments(), i));
    }
  }

  public static final CommandSpec PUBLISH =
      command("publish")
          .routing(Routing.FIRST_GROUP)
          .group(CommandGroup.PUBSUB)
          .since("2.0.0")
          .arity(3)
          .flags(PUBSUB, LOADING, STALE, FAST, MAY_REPLICATE, SENTINEL)
          .channels(ChannelUse.PUBLISH)
          .arguments(arg("channel", STRING), arg("message", STRING))
          .summary("Publishes a message to a channel.")
          .complexity("O(N+M) for N receivers and M subscribed patterns")
          .handler(PubSubCommands::publish);

  private static void publish(Invocation in) {
    Arguments words = in.arguments();
    ByteString channel = ByteString.copyOf(words, 1);
    if (in.services().pubSub().isReserved(channel) && !in.origin().mustObey()) {
      throw new CommandError("ERR Only the server may publish to " + words.text(1));
    }
    Consumer<String> inspector = in.services().pubSub().inspectorOf(channel);
    if (inspector != null && in.origin() == Origin.CLIENT && in.mayBlock()) {
      inspector.accept(words.text(2));
    }
    long receivers =
        in.services().pubSub().publish(channel, words.array(2), words.offset(2), words.length(2));
    passOn(in, channel, false);
    in.reply().integer(receivers);
  }

  /** Replicas hear of a message by the stream, the nodes of a cluster by its bus. */
  private static void passOn(Invocation in, ByteString channel, boolean toShard) {
    // A Sentinel publishes even during a pause, in which the stream must not move.
    boolean local = in.session().isSentinel() && in.services().sessions().pause().isActive();
    if (!in.services().pubSub().relay(channel, in.arguments(), toShard) && !local) {
      in.propagateToReplicas();
    }
  }

  public static final CommandSpec SPUBLISH =
      command("spublish")
          .routing(Routing.FIRST_GROUP)
          .group(CommandGroup.PUBSUB)
          .since("7.0.0")
          .arity(3)
          .flags(PUBSUB, LOADING, STALE, FAST, MAY_REPLICATE)
          .keys(key(1).notKey())
          .channels(ChannelUse.PUBLISH)
          .arguments(arg("shardchannel", STRING), arg("message", STRING))
          .summary("Publishes a message to a shard channel.")
          .complexity("O(N) for N receivers")
          .handler(PubSubCommands::publishToShard);

  private static void publishToShard(Invocation in) {
    Arguments words = in.arguments();
    ByteString channel = ByteString.copyOf(words, 1);
    long receivers =
        in.services()
            .pubSub()
            .publishToShard(channel, words.array(2), words.offset(2), words.length(2));
    passOn(in, channel, true);
    in.reply().integer(receivers);
  }

  private static final CommandSpec CHANNELS =
      command("channels")
          .group(CommandGroup.PUBSUB)
          .since("2.8.0")
          .arity(-2)
          .flags(PUBSUB, LOADING, STALE)
          .arguments(arg("pattern", PATTERN).optional())
          .summary("Lists the channels that have subscribers.")
          .complexity("O(N) for N channels in use")
          .handler((Invocation in) -> channels(in, PubSub.Kind.CHANNEL));

  private static final CommandSpec SHARD_CHANNELS =
      command("shardchannels")
          .group(CommandGroup.PUBSUB)
          .since("7.0.0")
          .arity(-2)
          .flags(PUBSUB, LOADING, STALE)
          .arguments(arg("pattern", PATTERN).optional())
          .summary("Lists the shard channels that have subscribers.")
          .complexity("O(N) for N shard channels in use")
          .handler((Invocation in) -> channels(in, PubSub.Kind.SHARD_CHANNEL));

  private static void channels(Invocation in, PubSub.Kind kind) {
    in.limitSubcommand(3);
    ByteString pattern = in.count() == 3 ? ByteString.copyOf(in.arguments(), 2) : null;
    List<ByteString> names = in.services().pubSub().active(kind, pattern);
    in.reply().array(names.size());
    for (ByteString name : names) {
      in.reply().bulk(name.array());
    }
  }

  private static final CommandSpec NUMSUB =
      command("numsub")
          .group(CommandGroup.PUBSUB)
          .since("2.8.0")
          .arity(-2)
          .flags(PUBSUB, LOADING, STALE)
          .arguments(arg("channel", STRING).optional().multiple())
          .summary("Counts each channel's subscribers, excluding pattern subscriptions.")
          .complexity("O(N) for N channels named")
          .handler((Invocation in) -> subscribers(in, PubSub.Kind.CHANNEL));

  private static final CommandSpec SHARD_NUMSUB =
      command("shardnumsub")
          .group(CommandGroup.PUBSUB)
          .since("7.0.0")
          .arity(-2)
          .flags(PUBSUB, LOADING, STALE)
          .arguments(arg("shardchannel", STRING).optional().multiple())
          .summary("Counts each shard channel's subscribers.")
          .complexity("O(N) for N shard channels named")
          .handler((Invocation in) -> subscribers(in, PubSub.Kind.SHARD_CHANNEL));

  private static void subscribers(Invocation in, PubSub.Kind kind) {
    ReplyWriter reply = in.reply();
    reply.array((in.count() - 2) * 2L);
    for (int i = 2; i < in.count(); i++) {
      ByteString name = ByteString.copyOf(in.arguments(), i);
      reply.bulk(name.array());
      reply.integer(in.services().pubSub().subscribers(kind, name));
    }
  }

  private static final CommandSpec NUMPAT =
      command("numpat")
          .group(CommandGroup.PUBSUB)
          .since("2.8.0")
          .arity(2)
          .flags(PUBSUB, LOADING, STALE)
          .summary("Counts the distinct subscribed patterns.")
          .complexity("O(1)")
          .handler(
              (Invocation in) ->
                  in.reply().integer(in.services().pubSub().names(PubSub.Kind.PATTERN)));

  private static final CommandSpec PUBSUB_HELP =
      Help.command(CommandGroup.PUBSUB, "6.2.0")
          .handler(
              Help.of(
                  List.of(
                      "CHANNELS [<pattern>]",
                      "    List the channels that have subscribers, optionally filtered by a glob"
                          + " pattern.",
                      "NUMPAT",
                      "    Count the distinct patterns that clients subscribe to.",
                      "NUMSUB [<channel> ...]",
                      "    Count the subscribers of each named channel.",
                      "    Clients that match it only through PSUBSCRIBE are left out.",
                      "SHARDCHANNELS [<pattern>]",
                      "    As CHANNELS, for shard channels.",
                      "SHARDNUMSUB [<shardchannel> ...]",
                      "    As NUMSUB, for shard channels.")));

  public static final CommandSpec PUBSUB_CONTAINER =
      command("pubsub")
          .routing(Routing.FIRST_GROUP)
          .group(CommandGroup.PUBSUB)
          .since("2.8.0")
          .arity(-2)
          .summary("Inspects Pub/Sub channels and subscribers.")
          .complexity("That of the subcommand")
          .container(CHANNELS, NUMPAT, NUMSUB, PUBSUB_HELP, SHARD_CHANNELS, SHARD_NUMSUB);
}
