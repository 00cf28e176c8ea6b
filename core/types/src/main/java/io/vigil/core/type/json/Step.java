package io.vigil.core.type.json;

import java.util.List;

/** One step of a {@link JsonPath}. */
sealed interface Step {
  /** Adds the values that the step selects below {@code value}. */
  void select(Value value, Matches out);

  final class Member implements Step {
    final byte[] name;

    Member(byte[] name) {
      this.name = name;
    }

    Value in(Value value, Budget budget) {
      if (value.kind() != Kind.OBJECT) {
        return null;
      }
      budget.spend(name.length / Budget.BYTES_PER_STEP + value.scanSteps());
      return value.member(name);
    }

    @Override
    public void select(Value value, Matches out) {
      out.add(in(value, out.budget));
    }
  }

  /** A negative index counts from the end. */
  record Index(long index) implements Step {
    Value in(Value value, Budget budget) {
      if (value.kind() != Kind.ARRAY) {
        return null;
      }
      budget.spend(value.scanSteps());
      long position = index < 0 ? index + value.length() : index;
      return position >= 0 && position <= Integer.MAX_VALUE ? value.entry((int) position) : null;
    }

    @Override
    public void select(Value value, Matches out) {
      out.add(in(value, out.budget));
    }
  }

  record Union(List<Step> steps) implements Step {
    @Override
    public void select(Value value, Matches out) {
      out.budget.spend(steps.size());
      for (Step step : steps) {
        step.select(value, out);
      }
    }
  }

  record Slice(long start, long end, long stride) implements Step {
    @Override
    public void select(Value value, Matches out) {
      if (value.kind() != Kind.ARRAY) {
        return;
      }
      int length = value.length();
      out.budget.spend(value.scanSteps());
      Value element = null;
      for (long i = clamp(start, length); i < clamp(end, length); i += Math.min(stride, length)) {
        if (element == null || stride > Branch.LEAF_ENTRIES && value.hasBranch()) {
          element = value.entry((int) i);
        }
        while (element.position < i) {
          out.budget.spend(1);
          element = element.next();
        }
        out.add(element);
      }
    }

    private static long clamp(long index, int length) {
      return index < 0 ? Math.max(0, index + length) : Math.min(index, length);
    }
  }

  /** The members or elements that pass a filter; all if it is null. */
  record Children(Filter filter) implements Step {
    @Override
    public void select(Value value, Matches out) {
      if (value.kind().isContainer()) {
        for (Value child = value.first(); child != null; child = child.next()) {
          out.add(filter == null || filter.accepts(child, out) ? child : null);
        }
      }
    }
  }

  /** Applies a step to the value and to all containers below it, parents first. */
  record Descendants(Step step) implements Step {
    @Override
    public void select(Value value, Matches out) {
      if (value.kind().isContainer()) {
        step.select(value, out);
        for (Value child = value.first(); child != null; child = child.next()) {
          out.budget.spend(1);
          select(child, out);
        }
      }
    }
  }
}
