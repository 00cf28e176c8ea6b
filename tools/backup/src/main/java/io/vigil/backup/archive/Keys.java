package io.vigil.backup.archive;

import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads and validates keys as {@code age-keygen} writes them. No message quotes one. */
public final class Keys {
  private static final int ID_LENGTH = 16;

  private Keys() {}

  /** Names a public key in objects and messages, without enabling anyone to encrypt to it. */
  static String id(String recipient) {
    return recipient.substring(0, ID_LENGTH) + "...";
  }

  /** The public keys that are given, and those in the files. */
  public static List<String> recipients(List<String> given, List<Path> files) throws IOException {
    List<String> all = new ArrayList<>();
    for (String key : given) {
      all.add(recipient(key, "--recipient"));
    }
    for (Path file : files) {
      for (String key : lines(file)) {
        all.add(recipient(key, "each line of " + file));
      }
    }
    return all.stream().distinct().sorted().toList();
  }

  private static String recipient(String key, String where) throws IOException {
    String problem = where + " must be a public X25519 key of age (age1...); see age-keygen -y";
    if (!key.matches("age1[a-z0-9]{58}")) {
      throw new IOException(problem);
    }
    try {
      Age.encrypt(new byte[1], List.of(key));
      return key;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(problem, e);
    }
  }

  /** The secret keys in the files, by the {@link #id} of their public keys. */
  public static Map<String, String> identities(List<Path> files) throws IOException {
    Map<String, String> all = new HashMap<>();
    for (Path file : files) {
      String problem = file + " must hold secret X25519 keys of age (AGE-SECRET-KEY-1...)";
      for (String key : lines(file)) {
        if (!key.matches("AGE-SECRET-KEY-1[A-Z0-9]{58}")) {
          throw new IOException(problem);
        }
        try {
          all.put(id(Age.recipientOf(key)), key);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
          throw new IOException(problem, e);
        }
      }
    }
    return all;
  }

  private static List<String> lines(Path file) throws IOException {
    String name = file.toString().contains("AGE-SECRET-KEY-") ? "a key as a file" : file.toString();
    List<String> lines;
    try {
      lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new IOException("cannot read " + name + ": " + SystemErrors.reason(e), e);
    }
    lines = lines.stream().map(String::strip).filter(each -> !each.matches("(#.*)?")).toList();
    if (lines.isEmpty()) {
      throw new IOException(name + " has no key");
    }
    return lines;
  }
}
