package io.vigil.core.acl;

import io.vigil.core.base.Arguments;
import io.vigil.core.spec.Command;

/** Finds the password in a request, for a node or proxy that passes a login on. */
public final class LoginWords {
  private LoginWords() {}

  /** Its index in AUTH or HELLO, where a user name may precede it; otherwise 0. */
  public static int passwordIndex(Command command, Arguments request) {
    String name = command == null ? "" : command.fullName();
    int index = name.equals("auth") ? request.count() - 1 : 0;
    int option = name.equals("hello") ? 2 : request.count();
    for (; option + 2 < request.count(); option += request.is(option, "AUTH") ? 3 : 2) {
      index = request.is(option, "AUTH") ? option + 2 : index;
    }
    return index;
  }
}
