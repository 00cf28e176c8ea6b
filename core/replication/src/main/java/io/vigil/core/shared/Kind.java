package io.vigil.core.shared;

/** The kinds of shared entries. An entry's name is its kind's prefix and an identifier. */
enum Kind {
  /** A group-wide directive and its value. */
  SETTING("config:"),
  /** The hash of a node's key, the user that it authenticates and, in a group, its voter id. */
  NODE_KEY("key:"),
  /** A voter's id, and its public key and user. */
  VOTER_KEY("voter-key:"),
  /** The same for a voter of any shard, as the first group has collected them. */
  SHARD_KEY("shard-key:"),
  /** What the {@code shards} package records, such as the map. */
  SHARDS("shards:"),
  /** The state of {@code vigil import}. */
  IMPORT("import:"),
  /** The {@link MergeBase}, and the {@link LastChange} of each user and setting. */
  FILES("files:"),
  /** A user, and digests of the passwords that commands have removed. */
  RETIRED("retired:"),
  /** A script's SHA1 digest and its source. */
  SCRIPT("script:"),
  /** A user and its {@link UserChange}, where nodes share only such changes. */
  USER_CHANGE("changed-user:"),
  /** A user and its rules. */
  USER("user:");

  private final String prefix;

  Kind(String prefix) {
    this.prefix = prefix;
  }

  String entry(String id) {
    return prefix + id;
  }

  boolean includes(String entry) {
    return entry.startsWith(prefix);
  }

  String id(String entry) {
    return entry.substring(prefix.length());
  }
}
