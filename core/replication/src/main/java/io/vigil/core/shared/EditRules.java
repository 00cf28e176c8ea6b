package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import io.vigil.core.acl.User;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.shared.LastChange.Source;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides whether files may change a user. The edited node and the primary both ask, since either
 * may be behind or run an earlier release.
 *
 * @param entries the group's values by name
 * @param lockout why the nodes could not log in with a user so changed, or null
 */
record EditRules(
    UnaryOperator<String> entries, PortableUsers users, BiFunction<String, User, String> lockout) {
  /** Why the edit must wait, or null. */
  String objection(SharedRecord edit, Source source) {
    String name = FileEdits.entryOf(edit);
    if (!Kind.USER.includes(name) || entries.apply(LiveState.DEFAULT_USER) == null) {
      return null;
    }
    User next = parse(name, rulesAfter(edit));
    if (source != Source.MAJORITY && opens(name, next)) {
      return "It would allow more without a password, which needs a majority of the files.";
    }
    RetiredPasswords retired = new RetiredPasswords(entries);
    if (source == Source.FILE && retired.isRevivedBy(edit)) {
      return "It would bring back a retired password, which needs a majority of the files.";
    }
    if (retired.isWithinOverlap(edit)) {
      return "The other passwords stay valid until you run CONFIG SET requirepass.";
    }
    return lockout.apply(Kind.USER.id(name), next);
  }

  /** {@code requirepass} changes only the password of the group's default user. */
  String rulesAfter(SharedRecord edit) {
    if (!edit.name().equals(FileEdits.PASSWORD) || edit.value() == null) {
      return edit.value();
    }
    return entries.apply(LiveState.DEFAULT_USER)
        + (edit.value().isEmpty() ? " nopass" : " resetpass #" + edit.value());
  }

  private boolean opens(String name, User next) {
    return isOpen(next)
        && Stream.of(name, LiveState.DEFAULT_USER)
            .map(each -> parse(each, entries.apply(each)))
            .noneMatch(running -> isOpen(running) && running.hasAllRightsOf(next));
  }

  private static boolean isOpen(User user) {
    return user != null && user.isEnabled() && user.hasNoPassword();
  }

  private User parse(String entry, String rules) {
    return rules == null ? null : users.preview(Kind.USER.id(entry), rules);
  }
}
