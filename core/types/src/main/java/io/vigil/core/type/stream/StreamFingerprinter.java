package io.vigil.core.type.stream;

import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.Fingerprint;

/**
 * Hashes a stream's entries and last ID, each group's position, and who owns each pending entry.
 * Times, delivery counts and idle consumers are left out: Redis and 0.9.0 do not replicate them.
 */
final class StreamFingerprinter implements ValueVisitor {
  private final Fingerprint out;
  private final StreamNode.Cursor cursor = new StreamNode.Cursor();
  private byte[] group;
  private byte[] consumer;

  StreamFingerprinter(Fingerprint out) {
    this.out = out;
  }

  @Override
  public void part(Part part) {
    switch ((StreamPart) part) {
      case StreamPart.Node node -> entries(node);
      case StreamPart.Facts facts -> endMember(facts.last());
      case StreamPart.Group next -> {
        group = next.name();
        out.element(group);
        endMember(next.last());
      }
      case StreamPart.OldFacts facts -> endMember(facts.last());
      case StreamPart.OldGroup next -> part(new StreamPart.Group(next.name(), next.last(), 0));
      case StreamPart.Ownerless released -> {
        consumer = new byte[0]; // As the server loads it.
        part(new StreamPart.Owned(released.id()));
      }
      case StreamPart.Consumer next -> consumer = next.name();
      case StreamPart.Owned owned -> {
        out.element(group);
        out.element(consumer);
        endMember(owned.id());
      }
      case StreamPart.Pending repeatedByItsOwner -> {}
      case StreamPart.GroupEnd end -> {}
    }
  }

  private void entries(StreamPart.Node node) {
    byte[] array = node.listpack();
    cursor.open(array, 0, node.id().ms(), node.id().seq(), false);
    while (cursor.next()) {
      if (!cursor.isDeleted()) {
        out.integer(cursor.ms());
        out.integer(cursor.seq());
        out.integer(cursor.fields());
        while (cursor.nextField()) {
          out.element(Listpack.element(array, cursor.field()));
          out.element(Listpack.element(array, cursor.value()));
        }
      }
    }
  }

  private void endMember(StreamId id) {
    out.integer(id.ms());
    out.integer(id.seq());
    out.endMember();
  }
}
