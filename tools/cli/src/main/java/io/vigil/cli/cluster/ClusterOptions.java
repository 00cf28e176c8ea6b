package io.vigil.cli.cluster;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the command line says of {@code --cluster}: the command, its arguments and all options that
 * begin like it. Filled while the command line is read.
 */
public final class ClusterOptions {
  /** What {@link #read} answers for an option that is unknown or lacks its value. */
  public static final int UNKNOWN = -1;

  String command;
  List<byte[]> arguments = new ArrayList<>();
  int replicas;
  String masterId;
  String from;
  String to;
  int slots;
  int timeoutMs = 60_000;
  int pipeline = 10;
  float threshold = 2;

  /** Beginnings of node ids with what they weigh; null when not given. */
  Map<String, String> weights;

  boolean hasWeightsTwice;
  boolean yes;
  boolean simulate;
  boolean replace;

  /** Whether nodes move slots by themselves. */
  boolean atomic;

  boolean copy;
  boolean asReplica;
  boolean useEmptyMasters;
  boolean searchMultipleOwners;
  boolean fixWithUnreachableMasters;
  boolean onlyMasters;
  boolean onlyReplicas;
  boolean verbose;
  String sourceUser;
  byte[] sourcePassword;
  private boolean asksForSourcePassword;

  /** Whether there is a command, so that further words are its arguments. */
  public boolean hasCommand() {
    return command != null;
  }

  /** Whether the password of the server to import from is to be asked for. */
  public boolean asksForSourcePassword() {
    return asksForSourcePassword;
  }

  public void setSourcePassword(byte[] password) {
    sourcePassword = password;
  }

  /** Takes every question that {@code --cluster-yes} answers for answered. */
  public void sayYes() {
    yes = true;
  }

  /** Says more of what is done. */
  public void beVerbose() {
    verbose = true;
  }

  /** The index of the argument that may name any node of the cluster; negative if there is none. */
  public int entryArgument() {
    int index = command.equals("add-node") ? 1 : 0;
    return command.equals("create") || index >= arguments.size() ? -1 : index;
  }

  /** The arguments of the command, to be changed by those that standard input adds. */
  public List<byte[]> arguments() {
    return arguments;
  }

  /**
   * Reads the option, or the arguments of the command, that begin at a word.
   *
   * @return where the last word of it stands, or {@link #UNKNOWN}
   */
  public int read(List<byte[]> words, int at) {
    String word = text(words.get(at));
    if (!word.startsWith("-")) {
      return readArguments(words, at);
    }
    if (flag(word)) {
      return at;
    }
    if (at + 1 == words.size()) {
      return UNKNOWN;
    }
    if (word.equals("--cluster")) {
      command = text(words.get(at + 1));
      return readArguments(words, at + 2);
    }
    if (word.equals("--cluster-weight")) {
      return readWeights(words, at + 1);
    }
    return option(word, words.get(at + 1)) ? at + 1 : UNKNOWN;
  }

  /** Words up to the next option; those that come after the arguments are dropped. */
  private int readArguments(List<byte[]> words, int first) {
    int end = first;
    while (end < words.size() && !text(words.get(end)).startsWith("-")) {
      end++;
    }
    if (arguments.isEmpty()) {
      arguments = new ArrayList<>(words.subList(first, end));
    }
    return end - 1;
  }

  private int readWeights(List<byte[]> words, int first) {
    hasWeightsTwice = weights != null;
    int at = first;
    for (; at < words.size(); at++) {
      String word = text(words.get(at));
      int equals = word.indexOf('=');
      if (equals < 0 || word.startsWith("--")) {
        break;
      }
      if (weights == null) {
        weights = new LinkedHashMap<>();
      }
      weights.put(word.substring(0, equals), word.substring(equals + 1));
    }
    return at - 1;
  }

  private boolean flag(String word) {
    switch (word) {
      case "--cluster-yes" -> yes = true;
      case "--cluster-simulate" -> simulate = true;
      case "--cluster-replace" -> replace = true;
      case "--cluster-use-atomic-slot-migration" -> atomic = true;
      case "--cluster-copy" -> copy = true;
      case "--cluster-slave" -> asReplica = true;
      case "--cluster-use-empty-masters" -> useEmptyMasters = true;
      case "--cluster-search-multiple-owners" -> searchMultipleOwners = true;
      case "--cluster-fix-with-unreachable-masters" -> fixWithUnreachableMasters = true;
      case "--cluster-only-masters" -> onlyMasters = true;
      case "--cluster-only-replicas" -> onlyReplicas = true;
      case "--cluster-from-askpass" -> asksForSourcePassword = true;
      default -> {
        return false;
      }
    }
    return true;
  }

  private boolean option(String word, byte[] value) {
    String text = text(value);
    switch (word) {
      case "--cluster-replicas" -> replicas = LeadingNumber.of(text);
      case "--cluster-master-id" -> masterId = text;
      case "--cluster-from" -> from = text;
      case "--cluster-to" -> to = text;
      case "--cluster-from-user" -> sourceUser = text;
      case "--cluster-from-pass" -> sourcePassword = value;
      case "--cluster-slots" -> slots = LeadingNumber.of(text);
      case "--cluster-timeout" -> timeoutMs = LeadingNumber.of(text);
      case "--cluster-pipeline" -> pipeline = LeadingNumber.of(text);
      case "--cluster-threshold" -> threshold = LeadingNumber.decimal(text);
      default -> {
        return false;
      }
    }
    return true;
  }

  private static String text(byte[] word) {
    return new String(word, StandardCharsets.UTF_8);
  }
}
