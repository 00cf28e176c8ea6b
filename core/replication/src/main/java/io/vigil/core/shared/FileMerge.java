package io.vigil.core.shared;

import java.util.List;

/**
 * Decides whether the files change one user or setting, as a three-way merge of the value that
 * runs, the value that a majority of the files has, and the value that they last agreed on.
 *
 * @param baseDigest null if the files have never agreed
 * @param files those of the members that have reported this value
 * @param members how many nodes the group has
 */
record FileMerge(
    String running, LastChange change, String baseDigest, List<File> files, int members) {
  /** {@code held} is true if the value is an edit that waits for a majority. */
  record File(String member, String value, boolean held) {}

  enum Outcome {
    /** Nothing changes. */
    KEEP,
    /** The majority's value becomes the base, and the running value stays. */
    RECORD,
    /** The majority's value takes effect, and becomes the base. */
    APPLY
  }

  /** The value that a majority of the members has, or null. */
  String agreed() {
    return files.stream()
        .map(File::value)
        .filter(value -> isMajority(filesWith(value).size()))
        .findFirst()
        .orElse(null);
  }

  Outcome decide() {
    String agreed = agreed();
    if (agreed == null) {
      return Outcome.KEEP;
    }
    boolean filesChanged = !FileValues.digest(agreed).equals(baseDigest);
    if (agreed.equals(running)) {
      return filesChanged ? Outcome.RECORD : Outcome.KEEP;
    }
    List<File> supporters = filesWith(agreed);
    long newer =
        supporters.stream()
            .filter(file -> file.held || !change.members().contains(file.member))
            .count();
    if (supporters.stream().anyMatch(File::held)
        && (!change.mayBeByCommand() || isMajority(newer))) {
      return Outcome.APPLY;
    }
    if (baseDigest == null) {
      return Outcome.RECORD;
    }
    if (change.isByFile()) {
      return filesChanged || isMajority(newer) ? Outcome.APPLY : Outcome.KEEP;
    }
    if (!filesChanged) {
      return Outcome.KEEP;
    }
    if (isMajority(newer)) {
      return Outcome.APPLY;
    }
    // Older files can form a new majority through CONFIG REWRITE, or when other nodes leave.
    return isMajority(supporters.size() - newer) ? Outcome.RECORD : Outcome.KEEP;
  }

  private List<File> filesWith(String value) {
    return files.stream().filter(file -> file.value.equals(value)).toList();
  }

  private boolean isMajority(long count) {
    return 2 * count > members;
  }
}
