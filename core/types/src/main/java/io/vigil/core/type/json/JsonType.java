package io.vigil.core.type.json;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.DocumentType;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleType;
import io.vigil.core.type.ModuleWriter;
import io.vigil.core.type.ValueConverter;
import java.util.List;

/** JSON documents, with the commands and stored formats of RedisJSON 8.8. */
public final class JsonType extends ModuleType {
  /** The RDB version of Redis 8.8, the first that reads documents as CBOR. */
  private static final int CBOR_RDB_VERSION = 14;

  public JsonType() {
    super(
        JsonValues.TYPE,
        StoredDocument.TEXT_VERSION,
        StoredDocument.CBOR_VERSION,
        StoredDocument.CBOR_VERSION);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        JsonGetCommands.all(),
        JsonSetCommands.all(),
        JsonDeleteCommands.all(),
        JsonInspectCommands.all(),
        JsonScalarCommands.all(),
        JsonArrayCommands.all());
  }

  @Override
  protected void writeSmall(ModuleWriter out, ImageBuffer value) {
    CborField.write(JsonValues.smallRoot(value.array(), value.valueOffset()), out);
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new JsonBuilder(database);
  }

  @Override
  public ValueConverter converter(RdbEncoder out, int sourceType, int version) {
    return version < CBOR_RDB_VERSION
        ? new TextConverter(out)
        : super.converter(out, sourceType, version);
  }

  @Override
  public DocumentType documents() {
    return new JsonDocuments();
  }
}
