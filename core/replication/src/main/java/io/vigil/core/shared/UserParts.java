package io.vigil.core.shared;

import io.vigil.core.acl.PortableUsers;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A user as three parts that change independently, so that a change of one leaves the others as
 * each node has them. Null stands for a user that does not exist.
 *
 * @param passwords {@code #hash} rules, or {@code nopass}
 */
record UserParts(boolean enabled, List<String> passwords, String rights) {
  static final String NO_PASSWORD = "nopass";
  private static final int DIGEST_DIGITS = 16;

  enum Part {
    STATE,
    PASSWORDS,
    RIGHTS
  }

  /** From rules as {@link PortableUsers} writes them, or null. */
  static UserParts parse(String rules) {
    if (rules == null) {
      return null;
    }
    List<String> words = new ArrayList<>(List.of(rules.split(" ", -1)));
    boolean enabled = words.remove("on");
    List<String> passwords = words.stream().filter(FileValues::isPassword).toList();
    words.removeIf(word -> word.equals("off") || FileValues.isPassword(word));
    return new UserParts(enabled, passwords, String.join(" ", words));
  }

  boolean isOpen() {
    return passwords.contains(NO_PASSWORD);
  }

  /** True if this user needs no password, unlike {@code other}, which may be null. */
  boolean opens(UserParts other) {
    return isOpen() && other != null && !other.isOpen();
  }

  String rules() {
    List<String> words = new ArrayList<>(List.of(enabled ? "on" : "off"));
    words.addAll(passwords);
    words.add(rights);
    return String.join(" ", words);
  }

  /** This user with some parts of another. */
  UserParts with(Set<Part> parts, UserParts other) {
    return new UserParts(
        (parts.contains(Part.STATE) ? other : this).enabled,
        (parts.contains(Part.PASSWORDS) ? other : this).passwords,
        (parts.contains(Part.RIGHTS) ? other : this).rights);
  }

  /** One digest for each part, in their order. */
  static List<String> digests(UserParts user) {
    if (user == null) {
      return List.of("-", "-", "-");
    }
    return List.of(
        user.enabled ? "on" : "off",
        digest("all " + user.passwords.stream().sorted().toList()),
        digest(user.rights.replaceFirst("^sanitize-payload ", "")));
  }

  static String digest(String text) {
    return PortableUsers.hash(text).substring(0, DIGEST_DIGITS);
  }

  /** The parts that differ from those {@link #digests}. */
  static Set<Part> changedSince(List<String> digests, UserParts user) {
    List<String> now = digests(user);
    Set<Part> parts = EnumSet.noneOf(Part.class);
    for (int i = 0; i < now.size(); i++) {
      if (!now.get(i).equals(digests.get(i))) {
        parts.add(Part.values()[i]);
      }
    }
    return parts;
  }

  /**
   * The user after a restart: as it was at the stop, except for the parts that were edited in the
   * files. A deleted user returns only with another password, and the files' password returns if a
   * command has opened the user.
   */
  static UserParts resumed(UserParts atStop, UserParts inFiles, Set<Part> edited) {
    if (atStop == null || inFiles == null) {
      return edited.contains(Part.PASSWORDS) ? inFiles : atStop;
    }
    UserParts next = atStop.with(edited, inFiles);
    return next.opens(inFiles) ? next.with(EnumSet.of(Part.PASSWORDS), inFiles) : next;
  }
}
