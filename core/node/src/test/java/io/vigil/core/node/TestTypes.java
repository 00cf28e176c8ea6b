package io.vigil.core.node;

import io.vigil.core.type.DataType;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.bag.BagType;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.ArrayList;
import java.util.List;

/** The built-in types and one that the product does not know. */
final class TestTypes {
  static final DataTypes ALL = builtinAnd(new BagType());

  private TestTypes() {}

  static DataTypes builtinAnd(DataType extra) {
    List<DataType> types = new ArrayList<>(BuiltinTypes.ALL.all());
    types.add(extra);
    return new DataTypes(types);
  }

  static CommandTester node(String options, MemoryDisk disk) {
    return new CommandTester(options, disk, 1L << 30, ALL);
  }
}
