package io.vigil.core.type.vectorset;

import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleType;
import java.util.List;

/** Vector sets, compatible with the commands and the files of Redis 8. */
public final class VectorSetType extends ModuleType {
  public VectorSetType() {
    super(VectorSetValues.TYPE, 0, 0, 0);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(WriteCommands.all(), ReadCommands.all(), List.of(SimilarityCommand.VSIM));
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new VectorSetBuilder(database);
  }
}
