package io.vigil.core.type.timeseries;

import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleType;
import java.util.List;

/** Time series, compatible with the {@code TS.*} commands and the files of Redis 8. */
public final class TimeSeriesType extends ModuleType {
  public TimeSeriesType() {
    super(SeriesValues.TYPE, 8, 9, 9);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(
        SeriesCommands.all(), SampleCommands.all(), RuleCommands.all(), QueryCommands.all());
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new SeriesBuilder(database);
  }
}
