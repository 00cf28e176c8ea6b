package io.vigil.core.type.json;

import io.vigil.core.regex.Expression;
import io.vigil.core.regex.UnicodeExpressionParser;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The condition of a filter step. */
sealed interface Filter {
  /** {@code scope} supplies the root and the budget. */
  boolean accepts(Value current, Matches scope);

  /** A literal, or a path that starts at the current value or at the root. */
  final class Operand {
    private final JsonPath path;
    private final boolean relative;

    /** The values, if they do not depend on the current one, and the root they belong to. */
    private List<Value> values;

    private Value valuesRoot;

    Operand(Value literal) {
      this(null, false);
      values = List.of(literal);
    }

    Operand(JsonPath path, boolean relative) {
      this.path = path;
      this.relative = relative;
    }

    boolean isPath() {
      return path != null;
    }

    List<Value> values(Value current, Matches scope) {
      scope.budget.spend(1);
      if (relative) {
        // These matches are garbage once the comparison is over.
        long before = scope.budget.reservedBytes();
        List<Value> found = path.find(current, scope.root, scope.budget);
        scope.budget.release(scope.budget.reservedBytes() - before);
        return found;
      }
      if (path != null && valuesRoot != scope.root) {
        values = path.find(scope.root, scope.budget);
        valuesRoot = scope.root;
      }
      return values;
    }
  }

  /** All of the conditions, or any of them. */
  record Junction(boolean all, List<Filter> conditions) implements Filter {
    @Override
    public boolean accepts(Value current, Matches scope) {
      for (Filter condition : conditions) {
        if (condition.accepts(current, scope) != all) {
          return !all;
        }
      }
      return all;
    }
  }

  /** A path that has a match, or any literal except {@code false}. */
  record Exists(Operand operand) implements Filter {
    @Override
    public boolean accepts(Value current, Matches scope) {
      List<Value> values = operand.values(current, scope);
      return operand.isPath()
          ? !values.isEmpty()
          : values.get(0).kind() != Kind.BOOLEAN || values.get(0).isTrue();
    }
  }

  /** In the order in which they are parsed. */
  enum Operator {
    AT_LEAST(">="),
    GREATER(">"),
    AT_MOST("<="),
    LESS("<"),
    EQUAL("=="),
    UNEQUAL("!="),
    MATCHES("=~");

    final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }
  }

  /** Holds if it holds for any pair of values. A missing value is unequal to everything. */
  final class Comparison implements Filter {
    private static final int UNORDERED = 2;

    /** Steps of a regular expression that count as one of the budget. */
    private static final int REGEX_STEPS = 8;

    private final Operand left;
    private final Operator operator;
    private final Operand right;

    private Value pattern;
    private Expression expression;
    private long regexSteps;

    Comparison(Operand left, Operator operator, Operand right) {
      this.left = left;
      this.operator = operator;
      this.right = right;
    }

    @Override
    public boolean accepts(Value current, Matches scope) {
      List<Value> lefts = left.values(current, scope);
      List<Value> rights = right.values(current, scope);
      if (lefts.isEmpty() || rights.isEmpty()) {
        return operator == Operator.UNEQUAL;
      }
      for (Value one : lefts) {
        for (Value other : rights) {
          scope.budget.spend(1);
          if (holds(one, other, scope.budget)) {
            return true;
          }
        }
      }
      return false;
    }

    private boolean holds(Value one, Value other, Budget budget) {
      if (operator == Operator.MATCHES) {
        return one.kind() == Kind.STRING
            && other.kind() == Kind.STRING
            && matches(one, other, budget);
      }
      if (one.kind().isContainer()) {
        return (operator == Operator.EQUAL || operator == Operator.UNEQUAL)
            && one.isEqualTo(other, budget) == (operator == Operator.EQUAL);
      }
      int order = compare(one, other, budget);
      return switch (operator) {
        case AT_LEAST -> order == 0 || order == 1;
        case GREATER -> order == 1;
        case AT_MOST -> order <= 0;
        case LESS -> order < 0;
        case UNEQUAL -> order != 0;
        default -> order == 0;
      };
    }

    /** -1, 0, 1 or {@link #UNORDERED}. */
    private static int compare(Value one, Value other, Budget budget) {
      if (one.isLong() && other.isLong()) {
        return Long.compare(one.integer(), other.integer());
      }
      if (one.kind().isNumeric() && other.kind().isNumeric()) {
        return one.real() == other.real() ? 0 : Double.compare(one.real(), other.real());
      }
      if (one.kind() != other.kind()) {
        return UNORDERED;
      }
      return one.kind() == Kind.STRING
          ? Integer.signum(one.compareText(other, budget))
          : Boolean.compare(one.isTrue(), other.isTrue());
    }

    /** An invalid expression matches nothing. */
    private boolean matches(Value subject, Value source, Budget budget) {
      if (pattern != source) {
        pattern = source;
        budget.spend((long) REGEX_STEPS * source.length());
        expression =
            UnicodeExpressionParser.parse(new String(source.text(), StandardCharsets.UTF_8));
        budget.spend(expression == null ? 0 : expression.size());
      }
      budget.spend(subject.length() / Budget.BYTES_PER_STEP);
      return expression != null
          && expression.isIn(
              subject.text(),
              steps -> {
                regexSteps += steps;
                budget.spend(regexSteps / REGEX_STEPS);
                regexSteps %= REGEX_STEPS;
              });
    }
  }
}
