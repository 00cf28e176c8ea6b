package io.vigil.core.search.aggregate;

import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.spec.CommandError;

/** The compiled argument of APPLY or FILTER. */
interface Expression {
  /** Never returns a missing value. */
  Object evaluate(Object[] row, Meter meter);

  record Property(String name, int column) implements Expression {
    @Override
    public Object evaluate(Object[] row, Meter meter) {
      if (row[column] == null) {
        throw new CommandError(
            "Could not find the value for a parameter name, consider using EXISTS if applicable for"
                + " "
                + SearchErrors.brief(name));
      }
      meter.work(Values.cost(row[column]));
      return row[column];
    }
  }
}
