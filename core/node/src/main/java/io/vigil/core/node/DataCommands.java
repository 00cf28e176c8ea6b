package io.vigil.core.node;

import io.vigil.core.command.data.TransactionCommands;
import io.vigil.core.command.data.bitmap.BitCommands;
import io.vigil.core.command.data.bitmap.BitFieldCommands;
import io.vigil.core.command.data.generic.DatabaseCommands;
import io.vigil.core.command.data.generic.ExpiryCommands;
import io.vigil.core.command.data.generic.KeyCommands;
import io.vigil.core.command.data.generic.ObjectCommands;
import io.vigil.core.command.data.generic.ScanCommands;
import io.vigil.core.command.data.hll.HyperLogLogCommands;
import io.vigil.core.command.data.server.LolwutCommand;
import io.vigil.core.command.data.string.ComparingCommands;
import io.vigil.core.command.data.string.CounterCommands;
import io.vigil.core.command.data.string.IncrexCommand;
import io.vigil.core.command.data.string.LcsCommand;
import io.vigil.core.command.data.string.RangeCommands;
import io.vigil.core.command.data.string.StringCommands;
import io.vigil.core.sort.SortCommands;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.DataTypes;
import java.util.List;
import java.util.stream.Stream;

/** The commands on data of a server, family by family. */
final class DataCommands {
  private DataCommands() {}

  static List<CommandSpec> all(DataTypes types) {
    return Stream.of(
            TransactionCommands.all(),
            StringCommands.all(),
            ComparingCommands.all(),
            RangeCommands.all(),
            CounterCommands.all(),
            IncrexCommand.all(),
            LcsCommand.all(),
            BitCommands.all(),
            BitFieldCommands.all(),
            HyperLogLogCommands.all(),
            types.commands(),
            KeyCommands.all(),
            ScanCommands.all(),
            ExpiryCommands.all(),
            SortCommands.all(),
            ObjectCommands.all(),
            DatabaseCommands.all(),
            LolwutCommand.all())
        .flatMap(List::stream)
        .toList();
  }
}
