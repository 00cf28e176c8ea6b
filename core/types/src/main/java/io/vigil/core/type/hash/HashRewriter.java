package io.vigil.core.type.hash;

import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.type.CommandWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes a hash as HMSET commands, each followed by HPEXPIREAT for its fields with a TTL. */
final class HashRewriter implements ValueVisitor {
  private final CommandWriter out;
  private final List<HashBuilder.FieldTtl> ttls = new ArrayList<>();
  private long expiryMs;
  private byte[] field;

  HashRewriter(CommandWriter out) {
    this.out = out;
  }

  @Override
  public void integer(long nextExpiryMs) {
    expiryMs = nextExpiryMs;
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    if (field == null) {
      field = Arrays.copyOfRange(array, offset, offset + length);
      return;
    }
    ReplyWriter arguments = out.beginElement(2, "HMSET");
    arguments.bulk(field);
    arguments.bulk(array, offset, length);
    out.endElement(CommandWriter.BATCH_ELEMENTS);
    if (expiryMs != 0) {
      ttls.add(new HashBuilder.FieldTtl(field, expiryMs));
      expiryMs = 0;
    }
    field = null;
    if (out.isBetweenCommands()) {
      end();
    }
  }

  @Override
  public void end() {
    for (HashBuilder.FieldTtl ttl : ttls) {
      ReplyWriter arguments = out.command(4, "HPEXPIREAT");
      arguments.bulkInteger(ttl.expiryMs());
      arguments.bulk("FIELDS");
      arguments.bulk("1");
      arguments.bulk(ttl.field());
    }
    ttls.clear();
  }
}
