package io.vigil.core.type.stream;

import io.vigil.core.base.Sequences;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.ValueConverter;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes one stream in the same or an older encoding. Groups are held until they can be counted.
 */
final class StreamConverter extends ValueConverter {
  private final List<Group> groups = new ArrayList<>();

  private record Group(
      StreamPart.Group head, List<StreamPart.Pending> pending, List<Consumer> consumers) {}

  private record Consumer(StreamPart.Consumer head, List<StreamId> owned) {}

  StreamConverter(RdbEncoder out, int type) {
    super(out, type);
  }

  @Override
  public void part(Part part) {
    switch ((StreamPart) part) {
      case StreamPart.Node node -> {
        count++;
        out.length(2 * Long.BYTES);
        rawId(node.id());
        byte[] listpack = Listpack.withLengths(node.listpack(), out.padsLengths);
        out.string(listpack, 0, listpack.length);
      }
      case StreamPart.OldFacts facts -> {
        out.length(facts.length());
        id(facts.last());
      }
      case StreamPart.Facts facts -> {
        out.length(facts.length());
        id(facts.last());
        if (rdbType != StreamType.TYPE_STREAM) {
          id(facts.first());
          id(facts.maxDeleted());
          out.length(facts.entriesAdded());
        }
      }
      case StreamPart.OldGroup group -> part(new StreamPart.Group(group.name(), group.last(), -1));
      case StreamPart.Group group ->
          groups.add(new Group(group, new ArrayList<>(), new ArrayList<>()));
      case StreamPart.Pending entry -> Sequences.last(groups).pending.add(entry);
      case StreamPart.Consumer consumer ->
          Sequences.last(groups).consumers.add(new Consumer(consumer, new ArrayList<>()));
      case StreamPart.Owned entry ->
          Sequences.last(Sequences.last(groups).consumers).owned.add(entry.id());
      case StreamPart.Ownerless entry -> unnamedConsumer().owned.add(entry.id());
      case StreamPart.GroupEnd end -> {}
    }
  }

  /** Owns the entries released by XNACK, as in the server. */
  private Consumer unnamedConsumer() {
    List<Consumer> consumers = Sequences.last(groups).consumers;
    for (Consumer consumer : consumers) {
      if (consumer.head.name().length == 0) {
        return consumer;
      }
    }
    part(new StreamPart.Consumer(new byte[0], 0, 0));
    return Sequences.last(consumers);
  }

  @Override
  public void end() {
    out.length(groups.size());
    for (Group group : groups) {
      out.string(group.head.name(), 0, group.head.name().length);
      id(group.head.last());
      if (rdbType != StreamType.TYPE_STREAM) {
        out.length(group.head.entriesRead());
      }
      out.length(group.pending.size());
      for (StreamPart.Pending entry : group.pending) {
        rawId(entry.id());
        out.milliseconds(entry.deliveredAtMs());
        out.length(entry.deliveries());
      }
      out.length(group.consumers.size());
      group.consumers.forEach(this::write);
    }
  }

  private void write(Consumer consumer) {
    out.string(consumer.head.name(), 0, consumer.head.name().length);
    out.milliseconds(consumer.head.seenAtMs());
    if (rdbType == StreamType.TYPE_STREAM_3) {
      out.milliseconds(consumer.head.activeAtMs());
    }
    out.length(consumer.owned.size());
    consumer.owned.forEach(this::rawId);
  }

  private void id(StreamId id) {
    out.length(id.ms());
    out.length(id.seq());
  }

  private void rawId(StreamId id) {
    byte[] bytes = StreamImage.idBytes(id.ms(), id.seq());
    out.raw(bytes, 0, bytes.length);
  }
}
