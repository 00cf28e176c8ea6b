package io.vigil.backup.archive;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the commands and transactions in a replication stream. Unlike the server's parser it skips
 * values, so its memory does not depend on their size.
 */
public final class CommandScanner {
  private static final Kind[] KINDS = Kind.values();

  /** The commands that a backup treats specially, and how many of their arguments it keeps. */
  public enum Kind {
    SELECT(1, "SELECT"),
    MULTI(0, "MULTI"),
    EXEC(0, "EXEC"),
    FLUSHALL(0, "FLUSHALL"),
    FLUSHDB(0, "FLUSHDB"),
    DELETE(Integer.MAX_VALUE, "DEL", "UNLINK"),
    /** What MIGRATE sends in a cluster. */
    IMPORT(1, "RESTORE-ASKING"),
    CLUSTER(2, "CLUSTER"),
    TRIMSLOTS(Integer.MAX_VALUE, "TRIMSLOTS"),
    /** Changes no data. Vigil's views and shared state travel in these too. */
    MESSAGE(0, "PING", "REPLCONF", "PUBLISH", "SPUBLISH"),
    OTHER(0);

    private final int keptArguments;

    @SuppressWarnings("ImmutableEnumChecker")
    private final String[] names;

    Kind(int keptArguments, String... names) {
      this.keptArguments = keptArguments;
      this.names = names;
    }
  }

  /** Called at the end of each command, which the scanner's accessors then describe. */
  public interface Listener {
    void command(CommandScanner scanner) throws IOException;
  }

  private final Listener listener;
  private final boolean keepsKeys;
  private final byte[] name = new byte[16];
  private final List<byte[]> arguments = new ArrayList<>();
  private ByteArrayOutputStream argument;
  private Kind kind;
  private long offset;
  private long commandStart;
  private long boundary;
  private boolean inTransaction;

  private long count;
  private long index;
  private int nameLength;

  /** The number in the line being read; -1 before its first byte. */
  private long number = -1;

  /** Of the current argument, with its line end. */
  private long bytesLeft;

  /** {@code offset} must be a boundary. Without {@code keepsKeys}, only SELECT has arguments. */
  public CommandScanner(long offset, boolean keepsKeys, Listener listener) {
    this.offset = offset;
    this.commandStart = offset;
    this.boundary = offset;
    this.keepsKeys = keepsKeys;
    this.listener = listener;
  }

  public void feed(byte[] bytes, int from, int length) throws IOException {
    int end = from + length;
    for (int at = from; at < end; ) {
      if (bytesLeft == 0) {
        line(bytes[at++]);
        offset++;
        continue;
      }
      int taken = (int) Math.min(bytesLeft, end - at);
      keep(bytes, at, (int) Math.clamp(bytesLeft - 2, 0, (long) taken));
      at += taken;
      offset += taken;
      bytesLeft -= taken;
      if (bytesLeft == 0) {
        argumentEnded();
      }
    }
  }

  private void line(byte next) throws ProtocolException {
    if (number < 0 && next == (count == 0 ? '*' : '$')) {
      number = 0;
    } else if (number >= 0 && number < Integer.MAX_VALUE && next >= '0' && next <= '9') {
      number = number * 10 + (next - '0');
    } else if (number >= 0 && next == '\n') {
      lineEnded();
    } else if (number < 0 || next != '\r') {
      throw new ProtocolException("the replication stream is malformed at offset " + offset);
    }
  }

  private void lineEnded() {
    if (count == 0) {
      count = number;
    } else {
      bytesLeft = number + 2;
      boolean kept = index > 0 && index <= kind.keptArguments && (keepsKeys || kind == Kind.SELECT);
      argument = kept ? new ByteArrayOutputStream() : null;
    }
    number = -1;
  }

  private void keep(byte[] bytes, int at, int length) {
    if (index == 0) {
      int kept = Math.min(length, name.length - nameLength);
      System.arraycopy(bytes, at, name, nameLength, kept);
      nameLength += kept;
    } else if (argument != null) {
      argument.write(bytes, at, length);
    }
  }

  private void argumentEnded() throws IOException {
    if (index == 0) {
      kind = kindOfName();
    } else if (argument != null) {
      arguments.add(argument.toByteArray());
    }
    if (++index < count) {
      return;
    }
    inTransaction = kind == Kind.MULTI || (inTransaction && kind != Kind.EXEC);
    listener.command(this);
    commandStart = offset;
    boundary = inTransaction ? boundary : offset;
    arguments.clear();
    count = 0;
    index = 0;
    nameLength = 0;
  }

  private Kind kindOfName() {
    for (Kind candidate : KINDS) {
      for (String each : candidate.names) {
        if (each.length() == nameLength && isName(each)) {
          return candidate;
        }
      }
    }
    return Kind.OTHER;
  }

  private boolean isName(String upperCase) {
    for (int i = 0; i < nameLength; i++) {
      if (Character.toUpperCase(name[i]) != upperCase.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  public Kind kind() {
    return kind;
  }

  /** Those that are kept, without the command's name. */
  public List<byte[]> arguments() {
    return arguments;
  }

  /** A kept argument, or the empty string. */
  public String text(int position) {
    return position < arguments.size()
        ? new String(arguments.get(position), StandardCharsets.ISO_8859_1)
        : "";
  }

  /** How far the stream has been read. */
  public long offset() {
    return offset;
  }

  public long commandStart() {
    return commandStart;
  }

  /** Where the current command, or the transaction around it, begins. */
  public long boundary() {
    return boundary;
  }
}
