package io.vigil.admin.discovery;

import java.io.IOException;

/** A node needs a password, or has refused the one that it was sent. */
public final class LoginFailure extends IOException {
  private static final long serialVersionUID = 1L;

  LoginFailure(String message) {
    super(message);
  }
}
