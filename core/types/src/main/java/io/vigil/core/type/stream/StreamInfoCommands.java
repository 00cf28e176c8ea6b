package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.common.Help;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.OptionalLong;

/** XINFO: streams, their groups and consumers as they are. */
final class StreamInfoCommands {
  private static final long DEFAULT_COUNT = 10;
  private static final List<String> HELP_LINES =
      List.of(
          "CONSUMERS <key> <groupname>",
          "    List the group's consumers, with their pending counts and idle times.",
          "GROUPS <key>",
          "    List the groups, with their last delivered IDs and lag.",
          "STREAM <key> [FULL [COUNT <count>]",
          "    Describe the stream. FULL adds its entries, groups and consumers.");

  private StreamInfoCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XINFO);
  }

  private static Stream stream(DataInvocation call) {
    Stream stream = Streams.lookup(call, 2);
    if (stream == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    return stream;
  }

  // ---- Streams ----

  static final CommandSpec STREAM =
      command("stream")
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.STREAM)
          .keys(key(2).ro().access())
          .history("6.0.0", "Accepts the option `FULL`.")
          .history(
              "7.0.0",
              "Returns `max-deleted-entry-id`, `entries-added`, `recorded-first-entry-id`,"
                  + " `entries-read` and `lag`.")
          .history("7.2.0", "Returns `active-time` of consumers.")
          .history("8.6.0", "Returns idempotency statistics, if the stream has had producers.")
          .arguments(
              keyArg("key"),
              block("full", arg("count", Type.INTEGER).token("COUNT").optional())
                  .token("FULL")
                  .optional())
          .summary("Returns a stream's metadata.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> streamInfo(call));

  static void streamInfo(DataInvocation call) {
    Stream stream = stream(call);
    int words = call.count();
    long count = DEFAULT_COUNT;
    boolean full = words > 3;
    if (full) {
      if (words != 4 && words != 6 || !call.is(3, "FULL") || words == 6 && !call.is(4, "COUNT")) {
        throw call.subcommandSyntax();
      }
      long given = words == 6 ? call.integer(5) : DEFAULT_COUNT;
      count = given < 0 ? DEFAULT_COUNT : given;
    }
    ReplyWriter reply = call.reply();
    StreamProducers producers = stream.producers();
    boolean showsProducers = producers != null || call.redisVersion().hasAllStreamFields();
    reply.map((full ? 9 : 10) + (showsProducers ? 6 : 0));
    facts(call, stream);
    if (producers != null) {
      producerFacts(call, producers);
    } else if (showsProducers) {
      fact(call, "idmp-duration", call.keyspace().config().streamIdmpSeconds.get());
      fact(call, "idmp-maxsize", call.keyspace().config().streamIdmpMost.get());
      List.of("pids-tracked", "iids-tracked", "iids-added", "iids-duplicates")
          .forEach(name -> fact(call, name, 0));
    }
    if (full) {
      reply.bulk("entries");
      new Streams.EntryReply(reply)
          .entries(stream.entries(StreamId.MIN, StreamId.MAX, false), count);
      reply.bulk("groups");
      reply.array(stream.groups().size());
      for (StreamGroup group : stream.groups()) {
        groupInFull(call, stream, group, count);
      }
    } else {
      reply.field("groups", stream.groups().size());
      edge(call, stream, "first-entry", false);
      edge(call, stream, "last-entry", true);
    }
  }

  private static void facts(DataInvocation call, Stream stream) {
    ReplyWriter reply = call.reply();
    reply.field("length", stream.length());
    reply.field("radix-tree-keys", stream.nodeCount());
    reply.field("radix-tree-nodes", stream.radixTreeNodes());
    id(call, "last-generated-id", stream.lastId());
    id(call, "max-deleted-entry-id", stream.maxDeletedId());
    reply.field("entries-added", stream.entriesAdded());
    id(call, "recorded-first-entry-id", stream.firstId());
  }

  private static void producerFacts(DataInvocation call, StreamProducers producers) {
    producers.forget(call.nowMs());
    fact(call, "idmp-duration", producers.seconds());
    fact(call, "idmp-maxsize", producers.most());
    fact(call, "pids-tracked", producers.producerCount());
    fact(call, "iids-tracked", producers.messageCount());
    fact(call, "iids-added", producers.added());
    fact(call, "iids-duplicates", producers.repeated());
  }

  private static void fact(DataInvocation call, String name, long value) {
    call.reply().bulk(name);
    call.reply().integer(value);
  }

  private static void id(DataInvocation call, String name, StreamId id) {
    call.reply().bulk(name);
    Streams.reply(call, id);
  }

  private static void edge(DataInvocation call, Stream stream, String name, boolean last) {
    call.reply().bulk(name);
    StreamEntries entries = stream.entries(StreamId.MIN, StreamId.MAX, last);
    if (entries.next()) {
      new Streams.EntryReply(call.reply()).entry(entries);
    } else {
      call.reply().nil();
    }
  }

  private static void entriesRead(DataInvocation call, StreamGroup group) {
    call.reply().bulk("entries-read");
    if (group.entriesRead() == StreamGroup.UNKNOWN) {
      call.reply().nil();
    } else {
      call.reply().integer(group.entriesRead());
    }
  }

  private static void lag(DataInvocation call, Stream stream, StreamGroup group) {
    call.reply().bulk("lag");
    OptionalLong lag = stream.lag(group);
    if (lag.isEmpty()) {
      call.reply().nil();
    } else {
      call.reply().integer(lag.getAsLong());
    }
  }

  private static void groupInFull(
      DataInvocation call, Stream stream, StreamGroup group, long count) {
    ReplyWriter reply = call.reply();
    Streams.EntryReply out = new Streams.EntryReply(reply);
    boolean showsReleased = call.redisVersion().hasAllStreamFields();
    reply.map(showsReleased ? 8 : 7);
    reply.field("name", group.name());
    id(call, "last-delivered-id", group.lastId());
    entriesRead(call, group);
    lag(call, stream, group);
    reply.field("pel-count", group.pendingCount());
    if (showsReleased) {
      StreamConsumer nobody = group.consumer(StreamConsumer.NOBODY);
      fact(call, "nacked-count", nobody == null ? 0 : nobody.pendingCount());
    }
    reply.bulk("pending");
    reply.array(shown(group.pendingCount(), count));
    StreamId id = group.pendingFrom(StreamId.MIN);
    for (long i = shown(group.pendingCount(), count); i > 0; i--) {
      reply.array(4);
      out.id(id);
      reply.bulk(group.holder().name());
      reply.integer(group.deliveredAtMs());
      reply.integer(group.deliveries());
      id = group.pendingFrom(id.next());
    }
    reply.bulk("consumers");
    reply.array(group.consumers().size());
    for (StreamConsumer consumer : group.consumers()) {
      consumerInFull(call, group, consumer, count);
    }
  }

  private static long shown(long pending, long count) {
    return count == 0 ? pending : Math.min(pending, count);
  }

  private static void consumerInFull(
      DataInvocation call, StreamGroup group, StreamConsumer consumer, long count) {
    ReplyWriter reply = call.reply();
    Streams.EntryReply out = new Streams.EntryReply(reply);
    reply.map(5);
    reply.field("name", consumer.name());
    reply.field("seen-time", consumer.seenAtMs());
    reply.field("active-time", consumer.activeAtMs());
    reply.field("pel-count", consumer.pendingCount());
    reply.bulk("pending");
    reply.array(shown(consumer.pendingCount(), count));
    StreamId id = consumer.pendingFrom(StreamId.MIN);
    for (long i = shown(consumer.pendingCount(), count); i > 0; i--) {
      group.isPending(id);
      reply.array(3);
      out.id(id);
      reply.integer(group.deliveredAtMs());
      reply.integer(group.deliveries());
      id = consumer.pendingFrom(id.next());
    }
  }

  // ---- Groups and consumers ----

  static final CommandSpec GROUPS =
      command("groups")
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(3)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.STREAM)
          .keys(key(2).ro().access())
          .history("7.0.0", "Returns `entries-read` and `lag`.")
          .arguments(keyArg("key"))
          .summary("Lists a stream's consumer groups.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> groups(call));

  static void groups(DataInvocation call) {
    Stream stream = stream(call);
    ReplyWriter reply = call.reply();
    reply.array(stream.groups().size());
    for (StreamGroup group : stream.groups()) {
      reply.map(6);
      reply.field("name", group.name());
      reply.field("consumers", group.consumers().size());
      reply.field("pending", group.pendingCount());
      id(call, "last-delivered-id", group.lastId());
      entriesRead(call, group);
      lag(call, stream, group);
    }
  }

  static final CommandSpec CONSUMERS =
      command("consumers")
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(4)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.STREAM)
          .tips("nondeterministic_output")
          .keys(key(2).ro().access())
          .history("7.2.0", "Returns `inactive`.")
          .arguments(keyArg("key"), arg("groupname", Type.STRING))
          .summary("Lists the consumers in a group.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> consumers(call));

  static void consumers(DataInvocation call) {
    StreamGroup group = stream(call).group(call.arguments().copy(3));
    if (group == null) {
      throw new CommandError(
          "NOGROUP No such consumer group '"
              + Streams.word(call, 3)
              + "' for key name '"
              + Streams.word(call, 2)
              + "'");
    }
    ReplyWriter reply = call.reply();
    reply.array(group.consumers().size());
    for (StreamConsumer consumer : group.consumers()) {
      reply.map(4);
      reply.field("name", consumer.name());
      reply.field("pending", consumer.pendingCount());
      reply.field("idle", Math.max(0, call.nowMs() - consumer.seenAtMs()));
      reply.bulk("inactive");
      long activeAtMs = consumer.activeAtMs();
      boolean never = activeAtMs == StreamConsumer.NEVER;
      reply.integer(never ? -1 : Math.max(0, call.nowMs() - activeAtMs));
    }
  }

  static final CommandSpec HELP =
      Help.command(CommandGroup.STREAM, "5.0.0")
          .categories(AclCategory.STREAM)
          .handler(Help.of(HELP_LINES));

  static final CommandSpec XINFO =
      command("xinfo")
          .routing(Routing.FIRST_GROUP)
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-2)
          .summary("Inspects streams, consumer groups and consumers.")
          .complexity("That of the subcommand")
          .container(CONSUMERS, GROUPS, HELP, STREAM);
}
