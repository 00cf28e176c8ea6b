package io.vigil.core.type.array;

import io.vigil.core.base.LongDouble;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;

/**
 * A number made of those elements of an array that are numbers, the others being passed over: their
 * sum, the least, the greatest, or a combination of their bits. Redis computes with 64 bits of
 * mantissa. Integers have no more, so that most sums need no more than additions of integers.
 */
final class Aggregate {
  private enum Operation {
    SUM,
    MIN,
    MAX,
    AND,
    OR,
    XOR;

    boolean isOfBits() {
      return this == AND || this == OR || this == XOR;
    }
  }

  private final Operation operation;
  private boolean any;

  /** The result, or the part of a sum that is made of integers. */
  private long whole;

  /** The result where it is no integer, or the rest of a sum; null as long as there is none. */
  private LongDouble rest;

  /** Infinite elements of both signs have been added. */
  private boolean undefined;

  private Aggregate(Operation operation) {
    this.operation = operation;
  }

  /** What the word at {@code position} asks for. */
  static Aggregate of(DataInvocation call, int position) {
    for (Operation each : Operation.values()) {
      if (call.is(position, each.name())) {
        return new Aggregate(each);
      }
    }
    throw new CommandError("ERR unknown operation");
  }

  /** Takes an element into account; always true. */
  boolean add(Item element) {
    if (element.isInteger()) {
      add(element.integer());
      return true;
    }
    if (element.length() < LongDouble.TEXT_LIMIT) {
      byte[] text = element.bytes();
      LongDouble number =
          KeptDouble.is(text, 0, text.length)
              ? LongDouble.of(Numbers.parseDouble(text, 0, text.length))
              : LongDouble.parse(text, 0, text.length);
      if (number != null) {
        add(number);
      }
    }
    return true;
  }

  private void add(long number) {
    if (operation.isOfBits()) {
      combine(number);
    } else if (operation == Operation.SUM && rest == null && fits(number)) {
      whole += number;
      any = true;
    } else {
      add(LongDouble.of(number));
    }
  }

  private boolean fits(long number) {
    long sum = whole + number;
    return ((whole ^ sum) & (number ^ sum)) >= 0;
  }

  private void add(LongDouble number) {
    switch (operation) {
      case SUM -> {
        LongDouble sum = rest == null && any ? LongDouble.of(whole) : rest;
        undefined |= sum != null && sum.isOppositeInfinity(number);
        rest = sum == null ? number : sum.plus(number);
      }
      case MIN -> rest = rest == null || rest.isAbove(number) ? number : rest;
      case MAX -> rest = rest == null || number.isAbove(rest) ? number : rest;
      default -> {
        Long bits = number.toLong();
        if (bits != null) {
          combine(bits);
        }
        return;
      }
    }
    any = true;
  }

  private void combine(long bits) {
    whole =
        !any
            ? bits
            : switch (operation) {
              case AND -> whole & bits;
              case OR -> whole | bits;
              default -> whole ^ bits;
            };
    any = true;
  }

  /** Answers the result; nil if no element was a number. */
  void reply(ReplyWriter reply) {
    if (!any) {
      reply.nil();
    } else if (operation.isOfBits()) {
      reply.integer(whole);
    } else if (undefined) {
      reply.bulk("nan");
    } else {
      reply.bulk((rest == null ? LongDouble.of(whole) : rest).toGeneralText());
    }
  }
}
