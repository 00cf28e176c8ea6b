package io.vigil.core.type;

import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbInput;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.ValueDecoder;
import io.vigil.core.spec.CommandSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An immutable registry of data types. Strings are built into the keyspace and not listed. */
public final class DataTypes implements ValueDecoder {
  private final List<DataType> all;
  private final DataType[] byCode = new DataType[ValueType.CODES];
  private final DataType[] byRdbType = new DataType[256];
  private final Map<String, ModuleType> byModuleName = new LinkedHashMap<>();

  public DataTypes(List<DataType> types) {
    all = List.copyOf(types);
    for (DataType type : all) {
      register(byCode, type.valueType().code(), type);
      if (type instanceof ModuleType module) {
        byModuleName.put(type.valueType().redisName(), module);
      } else {
        type.rdbTypes().forEach(rdbType -> register(byRdbType, rdbType, type));
      }
    }
  }

  private static void register(DataType[] index, int number, DataType type) {
    if (number <= 0 || number >= index.length || index[number] != null) {
      throw new IllegalArgumentException(
          "Type number " + number + " is not available for " + type.valueType().redisName());
    }
    index[number] = type;
  }

  public List<DataType> all() {
    return all;
  }

  public List<ModuleType> moduleTypes() {
    return List.copyOf(byModuleName.values());
  }

  public List<ValueType> valueTypes() {
    return all.stream().map(DataType::valueType).toList();
  }

  public List<CommandSpec> commands() {
    return all.stream().flatMap(type -> type.commands().stream()).flatMap(List::stream).toList();
  }

  /** The type with a {@link ValueType#code}; null for strings. */
  public DataType ofCode(int code) {
    return byCode[code];
  }

  /** The type of a value that was read. */
  public DataType of(int rdbType, RdbValue value) {
    return value instanceof ModuleValue module
        ? byModuleName.get(ModuleId.name(module.id()))
        : byRdbType[rdbType];
  }

  @Override
  public String missingModule(long id) {
    String name = ModuleId.name(id);
    ModuleType type = byModuleName.get(name);
    if (type == null) {
      return "needs the module '" + name + "'";
    }
    int version = ModuleId.version(id);
    return type.reads(version)
        ? null
        : "has encoding version " + version + " of '" + name + "', which Vigil cannot read";
  }

  @Override
  public boolean knows(int rdbType) {
    return byRdbType[rdbType] != null;
  }

  @Override
  public RdbValue read(int rdbType, RdbInput input) throws RdbException {
    return byRdbType[rdbType].read(rdbType, input);
  }
}
