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
import io.vigil.core.command.sort.SortCommands;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.array.ArrayCommands;
import io.vigil.core.type.array.ArrayRangeCommands;
import io.vigil.core.type.array.ArraySearchCommand;
import io.vigil.core.type.array.InsertionCommands;
import io.vigil.core.type.hash.FieldExpiryCommands;
import io.vigil.core.type.hash.FieldValueCommands;
import io.vigil.core.type.hash.HashCommands;
import io.vigil.core.type.hash.HashImportCommands;
import io.vigil.core.type.hash.HashNumberCommands;
import io.vigil.core.type.hash.HashWalkCommands;
import io.vigil.core.type.list.ListCommands;
import io.vigil.core.type.list.ListMoveCommands;
import io.vigil.core.type.list.ListMoveManyCommands;
import io.vigil.core.type.list.ListSearchCommand;
import io.vigil.core.type.set.SetAlgebraCommands;
import io.vigil.core.type.set.SetCommands;
import io.vigil.core.type.set.SetCountCommands;
import io.vigil.core.type.set.SetRandomCommands;
import io.vigil.core.type.stream.ClaimCommands;
import io.vigil.core.type.stream.DeletionCommands;
import io.vigil.core.type.stream.PendingCommands;
import io.vigil.core.type.stream.ProducerCommands;
import io.vigil.core.type.stream.StreamCommands;
import io.vigil.core.type.stream.StreamGroupCommands;
import io.vigil.core.type.stream.StreamInfoCommands;
import io.vigil.core.type.stream.StreamReadCommands;
import io.vigil.core.type.zset.GeoCommands;
import io.vigil.core.type.zset.ZsetAlgebraCommands;
import io.vigil.core.type.zset.ZsetCommands;
import io.vigil.core.type.zset.ZsetPopCommands;
import io.vigil.core.type.zset.ZsetRangeCommands;
import io.vigil.core.type.zset.ZsetWalkCommands;
import java.util.List;
import java.util.stream.Stream;

/** The commands on data of a server, family by family. */
final class DataCommands {
  private DataCommands() {}

  static List<CommandSpec> all() {
    return Stream.of(
            TransactionCommands.all(),
            StringCommands.all(),
            ComparingCommands.all(),
            RangeCommands.all(),
            CounterCommands.all(),
            IncrexCommand.all(),
            LcsCommand.all(),
            ListCommands.all(),
            ListSearchCommand.all(),
            ListMoveCommands.all(),
            ListMoveManyCommands.all(),
            SetCommands.all(),
            SetRandomCommands.all(),
            SetAlgebraCommands.all(),
            SetCountCommands.all(),
            HashCommands.all(),
            HashImportCommands.all(),
            HashNumberCommands.all(),
            HashWalkCommands.all(),
            FieldExpiryCommands.all(),
            FieldValueCommands.all(),
            BitCommands.all(),
            BitFieldCommands.all(),
            HyperLogLogCommands.all(),
            ZsetCommands.all(),
            GeoCommands.all(),
            ZsetRangeCommands.all(),
            ZsetPopCommands.all(),
            ZsetAlgebraCommands.all(),
            ZsetWalkCommands.all(),
            StreamCommands.all(),
            StreamReadCommands.all(),
            StreamGroupCommands.all(),
            PendingCommands.all(),
            ClaimCommands.all(),
            DeletionCommands.all(),
            ProducerCommands.all(),
            StreamInfoCommands.all(),
            ArrayCommands.all(),
            InsertionCommands.all(),
            ArrayRangeCommands.all(),
            ArraySearchCommand.all(),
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
