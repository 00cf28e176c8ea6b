package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.propagation.Position;
import io.vigil.core.spec.CommandError;

/** Parses the REPLCONF subcommands that failovers and elections use. */
public final class ReplconfArguments {
  private ReplconfArguments() {}

  /** The value of the option {@code name}, which must be at {@code index}. */
  public static String option(Invocation in, int index, String name) {
    if (in.count() <= index + 1 || !in.is(index, name)) {
      throw CommandError.SYNTAX;
    }
    return in.text(index + 1);
  }

  static Address endpoint(String text) {
    Address address = Address.parse(text);
    if (address == null) {
      throw new CommandError("ERR Invalid address, expected host:port");
    }
    return address;
  }

  /** An epoch, count or port. */
  public static long number(String text) {
    long value = Position.number(text);
    if (value < 0) {
      throw CommandError.NOT_INTEGER;
    }
    return value;
  }
}
