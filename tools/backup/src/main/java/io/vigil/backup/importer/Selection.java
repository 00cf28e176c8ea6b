package io.vigil.backup.importer;

import io.vigil.core.base.ByteString;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import java.util.Set;

/** Passes on only the keys with these names, and no functions or indexes. */
final class Selection implements RdbVisitor {
  private final Set<ByteString> names;
  private final RdbVisitor visitor;
  private boolean isSelected;

  Selection(Set<ByteString> names, RdbVisitor visitor) {
    this.names = names;
    this.visitor = visitor;
  }

  @Override
  public boolean takesStringParts() {
    return visitor.takesStringParts();
  }

  @Override
  public void database(int index) {
    visitor.database(index);
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) throws RdbException {
    isSelected = names.contains(ByteString.wrap(entry.key()));
    return isSelected ? visitor.entry(entry) : ValueVisitor.SKIP;
  }

  @Override
  public void elementsEnd() {
    if (isSelected) {
      visitor.elementsEnd();
    }
  }
}
