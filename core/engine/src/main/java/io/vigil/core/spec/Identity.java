package io.vigil.core.spec;

import io.vigil.core.base.Arguments;
import io.vigil.core.observe.UserUsage;

/**
 * Whom a client is known as, and what that lets it do. Access control lists implement it; a session
 * holds one, and whoever runs commands in its name asks it.
 */
public interface Identity {
  /** Links, loaders and nodes without access control lists: all is allowed. */
  Identity ANYTHING = new Unbounded(true);

  /** A proxy's default user while the primary, which checks all rights, asks for a password. */
  Identity ANYTHING_AFTER_LOGIN = new Unbounded(false);

  /** The name of the user, one character per byte. */
  String name();

  /** True when nothing is denied, so that no command, key or channel need be looked at. */
  boolean isUnrestricted();

  /** True when no password is asked for. */
  boolean hasNoPassword();

  /** True when clients may become this one. */
  boolean isEnabled();

  /**
   * Why {@code command}, whose words begin at {@code base}, may not be run; null when it may.
   * Nothing is recorded of the question.
   */
  Denial check(Command command, Arguments words, int base, int database);

  /**
   * True when {@code command} may be run and, besides, any key with the prefix may be used as
   * {@code keyFlags} (a set of {@link KeyFlag} masks) say.
   */
  boolean mayUseEveryKey(
      Command command, Arguments words, int database, String prefix, int keyFlags);

  /** As {@link #mayUseEveryKey}, for one key that the command does not name. */
  boolean mayUseKey(Command command, Arguments words, int database, byte[] key, int keyFlags);

  /** True if the rules allow the command declared as {@code name}, with any first argument. */
  boolean mayRun(String name);

  /** True if it may change a node's role or, on a Sentinel, ask for a vote. */
  boolean mayActAsSentinel();

  /** Null unless it is an ACL user. */
  default UserUsage usage() {
    return null;
  }

  /** Allowed everything. */
  final class Unbounded implements Identity {
    private final boolean isOpen;

    private Unbounded(boolean isOpen) {
      this.isOpen = isOpen;
    }

    @Override
    public String name() {
      return "default";
    }

    @Override
    public boolean isUnrestricted() {
      return true;
    }

    @Override
    public boolean hasNoPassword() {
      return isOpen;
    }

    @Override
    public boolean isEnabled() {
      return true;
    }

    @Override
    public Denial check(Command command, Arguments words, int base, int database) {
      return null;
    }

    @Override
    public boolean mayUseEveryKey(
        Command command, Arguments words, int database, String prefix, int keyFlags) {
      return true;
    }

    @Override
    public boolean mayUseKey(
        Command command, Arguments words, int database, byte[] key, int keyFlags) {
      return true;
    }

    @Override
    public boolean mayRun(String name) {
      return true;
    }

    @Override
    public boolean mayActAsSentinel() {
      return true;
    }
  }
}
