package io.vigil.core.acl;

import io.vigil.core.base.Arguments;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;

/** The keys of the command that is being judged, looked for once for all selectors of a user. */
final class FoundKeys {
  private final KeyPositions positions = new KeyPositions();
  private boolean known;

  /** Another command is to be judged. */
  void forget() {
    known = false;
  }

  /** Where the keys stand. */
  KeyPositions of(Command command, Arguments words, int base) {
    if (!known) {
      known = true;
      positions.clear();
      if (command.spec().namesKeys()) {
        command.findJudgedKeys(words, base, positions);
      }
      if (command.spec().has(CommandFlag.MODULE)) {
        requirePermissions(command.spec().has(CommandFlag.WRITE));
      }
    }
    return positions;
  }

  /**
   * Redis's modules declare their keys without the flags that ask for a permission, which would let
   * a user write to keys granted with {@code %R~}.
   */
  private void requirePermissions(boolean writes) {
    for (int i = 0; i < positions.count(); i++) {
      boolean changed = writes && (positions.flags(i) & KeyFlag.RO.mask()) == 0;
      positions.addFlags(i, (changed ? KeyFlag.UPDATE : KeyFlag.ACCESS).mask());
    }
  }
}
