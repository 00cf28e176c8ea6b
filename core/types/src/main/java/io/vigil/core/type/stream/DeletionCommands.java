package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * XDELEX and XACKDEL: entries are removed with regard to the groups that still refer to them, be it
 * that they are pending there or have yet to be read. Replicas are told by XDEL and XACK.
 */
final class DeletionCommands {
  /** What is answered for each ID. */
  private static final int NOT_FOUND = -1;

  private static final int DELETED = 1;
  private static final int STILL_REFERRED_TO = 2;

  private DeletionCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XDELEX, XACKDEL);
  }

  static final CommandSpec XDELEX =
      deletion("xdelex", -5)
          .arguments(keyArg("key"), References.grammar(), ids())
          .summary("Deletes stream entries, with control over consumer group references.")
          .handler((DataInvocation call) -> delete(call));

  static final CommandSpec XACKDEL =
      deletion("xackdel", -6)
          .arguments(keyArg("key"), arg("group", Type.STRING), References.grammar(), ids())
          .summary("Acknowledges entries delivered to a group and removes them from the stream.")
          .handler((DataInvocation call) -> acknowledgeAndDelete(call));

  private static CommandSpec.Builder deletion(String name, int arity) {
    return command(name)
        .group(CommandGroup.STREAM)
        .since("8.2.0")
        .arity(arity)
        .flags(CommandFlag.WRITE, CommandFlag.FAST)
        .categories(AclCategory.STREAM)
        .keys(key(1).rw().delete())
        .complexity("O(1) per ID and group");
  }

  private static ArgumentSpec ids() {
    return block("ids", arg("numids", Type.INTEGER), arg("id", Type.STRING).multiple())
        .token("IDS");
  }

  private static void delete(DataInvocation call) {
    long record = Streams.record(call, 1);
    Request request = Request.of(call, 2);
    if (record == 0) {
      request.answerNotFound(call);
      return;
    }
    List<StreamId> ids = request.ids(call);
    Stream stream = Streams.values(call).change(record);
    call.reply().array(ids.size());
    Removal removal = new Removal(call, stream, request.references);
    for (StreamId id : ids) {
      call.reply().integer(removal.remove(id));
    }
    removal.end();
  }

  private static void acknowledgeAndDelete(DataInvocation call) {
    long record = Streams.record(call, 1);
    Request request = Request.of(call, 3);
    Stream stream = record == 0 ? null : Streams.values(call).change(record);
    StreamGroup group = stream == null ? null : stream.group(call.arguments().copy(2));
    if (group == null) {
      request.answerNotFound(call);
      return;
    }
    List<StreamId> ids = request.ids(call);
    call.reply().array(ids.size());
    Removal removal = new Removal(call, stream, request.references);
    for (StreamId id : ids) {
      if (removal.acknowledge(group, id)) {
        // One that had been removed before is gone all the same.
        int result = removal.remove(id);
        call.reply().integer(result == NOT_FOUND ? DELETED : result);
      } else {
        call.reply().integer(NOT_FOUND);
      }
    }
    removal.end();
  }

  /**
   * The words behind key and group, which may come in any order; of several lists of IDs the last
   * one counts.
   */
  private record Request(References references, int firstId, int count) {
    static Request of(DataInvocation call, int first) {
      References references = null;
      int firstId = 0;
      int count = 0;
      for (int at = first; at < call.count(); at++) {
        if (call.is(at, "IDS") && at + 1 < call.count()) {
          count = count(call, at + 1);
          firstId = at + 2;
          at += 1 + count;
        } else if (references == null && References.at(call, at) != null) {
          references = References.at(call, at);
        } else {
          throw CommandError.SYNTAX;
        }
      }
      if (count == 0) {
        throw CommandError.SYNTAX;
      }
      return new Request(references == null ? References.KEEPREF : references, firstId, count);
    }

    private static int count(DataInvocation call, int at) {
      CommandError wrong = new CommandError("ERR Number of IDs must be a positive integer");
      long count = call.integer(at, wrong);
      if (count < 1) {
        throw wrong;
      }
      if (count > call.count() - at - 1) {
        throw new CommandError("ERR The `numids` parameter must match the number of arguments");
      }
      return (int) count;
    }

    List<StreamId> ids(DataInvocation call) {
      List<StreamId> ids = new ArrayList<>();
      for (int at = firstId; at < firstId + count; at++) {
        ids.add(Streams.id(call, at));
      }
      return ids;
    }

    /** Without a stream or group nobody looks at the IDs. */
    void answerNotFound(DataInvocation call) {
      call.reply().array(count);
      for (int i = 0; i < count; i++) {
        call.reply().integer(NOT_FOUND);
      }
    }
  }

  /** Removes entries one by one and tells replicas of them all in the end. */
  private static final class Removal {
    private final DataInvocation call;
    private final Stream stream;
    private final References references;
    private final List<StreamId> deleted = new ArrayList<>();
    private final Map<StreamGroup, List<StreamId>> acknowledged = new LinkedHashMap<>();

    Removal(DataInvocation call, Stream stream, References references) {
      this.call = call;
      this.stream = stream;
      this.references = references;
    }

    boolean acknowledge(StreamGroup group, StreamId id) {
      boolean wasPending = group.acknowledge(id);
      if (wasPending) {
        acknowledged.computeIfAbsent(group, unused -> new ArrayList<>()).add(id);
      }
      return wasPending;
    }

    int remove(StreamId id) {
      if (references != References.ACKED) {
        EventEntries.deleting(call, stream, id);
      }
      if (references == References.DELREF) {
        stream.groups().forEach(group -> acknowledge(group, id));
      }
      if (references == References.ACKED && References.isReferredTo(stream, id)) {
        return STILL_REFERRED_TO;
      }
      if (!stream.delete(id)) {
        return NOT_FOUND;
      }
      deleted.add(id);
      return DELETED;
    }

    void end() {
      byte[] key = call.arguments().copy(1);
      call.preventPropagation();
      acknowledged.forEach(
          (group, ids) -> call.alsoPropagate(Streams.words(ids, Streams.XACK, key, group.name())));
      acknowledged.values().forEach(ids -> call.dirty(ids.size()));
      if (!deleted.isEmpty()) {
        call.alsoPropagate(Streams.words(deleted, Streams.XDEL, key));
        call.changed(1, NotifyClass.STREAM, "xdel", deleted.size());
      }
    }
  }
}
