package io.vigil.core.command.data.generic;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.function.Supplier;

/** MEMORY: what keys cost, and what else memory is used for. */
public final class MemoryCommands {
  private final Supplier<MemoryFacts> facts;

  /** Commands that ask {@code facts} each time anew. */
  public MemoryCommands(Supplier<MemoryFacts> facts) {
    this.facts = facts;
  }

  /** All declarations of this file. */
  public List<CommandSpec> all() {
    return List.of(memory());
  }

  static final CommandSpec USAGE =
      command("usage")
          .group(CommandGroup.SERVER)
          .since("4.0.0")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .keys(key(2).ro())
          .arguments(keyArg("key"), arg("count", INTEGER).token("SAMPLES").optional())
          .summary("Returns the memory used by a key and its value, in bytes.")
          .complexity("O(1); sizes are tracked, not sampled")
          .handler((DataInvocation call) -> usage(call));

  static void usage(DataInvocation call) {
    for (int i = 3; i < call.count(); i += 2) {
      // Values are measured, not estimated from samples; the option is checked all the same.
      if (!call.is(i, "SAMPLES") || i + 1 == call.count() || call.integer(i + 1) < 0) {
        throw CommandError.SYNTAX;
      }
    }
    long record = call.database().peek(call.arguments(), 2);
    if (record == 0) {
      call.reply().nil();
    } else {
      call.reply().integer(call.database().usage().memoryUsageBytes(record));
    }
  }

  private CommandSpec stats() {
    return command("stats")
        .group(CommandGroup.SERVER)
        .since("4.0.0")
        .arity(2)
        .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
        .summary("Returns a breakdown of memory usage.")
        .complexity("O(1)")
        .handler((Invocation in) -> stats(in, facts.get()));
  }

  private static void stats(Invocation call, MemoryFacts facts) {
    ReplyWriter reply = call.reply();
    reply.map(27 + facts.tables().size());
    reply.field("peak.allocated", facts.peakBytes());
    reply.field("total.allocated", facts.usedBytes());
    reply.field("startup.allocated", 0);
    reply.field("replication.backlog", facts.backlogBytes());
    reply.field("clients.slaves", facts.replicaBytes());
    reply.field("clients.normal", facts.clientBytes());
    reply.field("cluster.links", facts.clusterLinkBytes());
    reply.field("aof.buffer", facts.fileBufferBytes());
    reply.field("lua.caches", facts.scriptBytes());
    reply.field("functions.caches", facts.libraryBytes());
    for (MemoryFacts.TableBytes table : facts.tables()) {
      reply.bulk("db." + table.database());
      reply.map(3);
      reply.field("overhead.hashtable.main", table.bytes());
      reply.field("overhead.hashtable.expires", 0);
      reply.field("overhead.hashtable.slot-to-keys", 0);
    }
    reply.field("overhead.total", facts.overheadBytes());
    reply.field("keys.count", facts.keys());
    reply.field("keys.bytes-per-key", facts.keys() == 0 ? 0 : facts.usedBytes() / facts.keys());
    reply.field("dataset.bytes", facts.datasetBytes());
    ratio(call, "dataset.percentage", facts.datasetPercent());
    ratio(call, "peak.percentage", facts.peakPercent());
    reply.field("allocator.allocated", facts.dataBytes());
    reply.field("allocator.active", facts.committedBytes());
    reply.field("allocator.resident", facts.committedBytes());
    ratio(call, "allocator-fragmentation.ratio", facts.pageRatio());
    reply.field("allocator-fragmentation.bytes", facts.committedBytes() - facts.dataBytes());
    ratio(call, "allocator-rss.ratio", 1.0);
    reply.field("allocator-rss.bytes", 0);
    ratio(call, "rss-overhead.ratio", facts.processRatio());
    reply.field("rss-overhead.bytes", facts.residentBytes() - facts.committedBytes());
    ratio(call, "fragmentation", facts.residentRatio());
    reply.field("fragmentation.bytes", facts.residentBytes() - facts.usedBytes());
  }

  private static void ratio(Invocation call, String name, double value) {
    call.reply().bulk(name);
    call.replyDouble(value);
  }

  private CommandSpec doctor() {
    return command("doctor")
        .group(CommandGroup.SERVER)
        .since("4.0.0")
        .arity(2)
        .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
        .summary("Diagnoses memory usage problems.")
        .complexity("O(1)")
        .handler((Invocation in) -> in.reply().verbatim("txt", MemoryDoctor.report(facts.get())));
  }

  static final CommandSpec MALLOC_STATS =
      command("malloc-stats")
          .group(CommandGroup.SERVER)
          .since("4.0.0")
          .arity(2)
          .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
          .summary("Returns statistics of the page allocator.")
          .complexity("O(1)")
          .handler(
              (DataInvocation call) ->
                  call.reply().verbatim("txt", call.keyspace().allocationReport()));

  static final CommandSpec PURGE =
      command("purge")
          .group(CommandGroup.SERVER)
          .since("4.0.0")
          .arity(2)
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .summary("Starts a defragmentation pass to release memory.")
          .complexity("O(1); defragmentation runs in the background")
          .handler((DataInvocation call) -> purge(call));

  private static void purge(DataInvocation call) {
    call.keyspace().askForMoving();
    call.reply().ok();
  }

  static final CommandSpec HELP =
      Help.command(CommandGroup.SERVER, "4.0.0")
          .handler(
              Help.of(
                  List.of(
                      "DOCTOR",
                      "    Describe any problems with memory use in plain text.",
                      "MALLOC-STATS",
                      "    Show the allocator's own statistics.",
                      "PURGE",
                      "    Start a defragmentation pass to release memory.",
                      "STATS",
                      "    Break down the server's memory use by purpose.",
                      "USAGE <key> [SAMPLES <count>]",
                      "    Show how many bytes the key and its value take.",
                      "    SAMPLES has no effect, because the size is exact.")));

  private CommandSpec memory() {
    return command("memory")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.SERVER)
        .since("4.0.0")
        .arity(-2)
        .summary("Inspects and manages memory.")
        .complexity("That of the subcommand")
        .container(doctor(), HELP, MALLOC_STATS, PURGE, stats(), USAGE);
  }
}
