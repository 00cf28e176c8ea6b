package io.vigil.backup.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.vigil.backup.store.Store;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encrypts each {@link Container} that is written, if there are recipients, and decrypts those that
 * are read. The header stays readable, so that archiving, expiry and listing need no secret key.
 *
 * <pre>
 *   "VIGILBK" 2, then three sections, of which only the first is compressed:
 *   a copy of the object's first section; the recipients' ids; the whole object as an age file
 * </pre>
 */
public final class EncryptedStore implements Store {
  private static final byte[] PLAIN = Container.signature(false);
  private static final byte[] ENCRYPTED = Container.signature(true);

  private final Store store;
  private final Supplier<List<String>> recipients;
  private final Map<String, String> identities;
  private volatile boolean hasEncrypted;

  /** The recipients of the last segment by name, until this has written one itself. */
  private String lastIds;

  private String lastSegment = "";
  private boolean writing;
  private int keyChanges;

  /** The keys are results of {@link Keys}, and may be empty. */
  public EncryptedStore(
      Store store, Supplier<List<String>> recipients, Map<String, String> identities) {
    this.store = store;
    this.recipients = recipients;
    this.identities = identities;
  }

  /** How often an object was written for other recipients than the one before it. */
  public synchronized int keyChanges() {
    return keyChanges;
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    store.put(name, encrypt(name, content));
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    if (store.putIfAbsent(name, encrypt(name, content))) {
      return true;
    }
    if (!startsWith(content, PLAIN)) {
      return false;
    }
    // No two encryptions are alike. The header has the name, which only one run uses.
    byte[] head = head(firstSection(name, content));
    try (InputStream stored = get(name)) {
      return stored instanceof Decryption && Arrays.equals(stored.readNBytes(head.length), head);
    }
  }

  private byte[] encrypt(String name, byte[] content) throws IOException {
    List<String> keys = recipients.get();
    if (keys.isEmpty() && hasEncrypted) {
      throw new IOException(
          this + " is encrypted: pass --recipient, or use another destination for plain data");
    }
    if (keys.isEmpty() || !startsWith(content, PLAIN)) {
      return content;
    }
    String ids = keys.stream().map(Keys::id).collect(Collectors.joining(" "));
    noteWritten(ids);
    ByteArrayOutputStream object = new ByteArrayOutputStream(content.length + 8192);
    DataOutputStream out = new DataOutputStream(object);
    out.write(ENCRYPTED);
    Container.writeFrame(firstSection(name, content), out);
    Container.writeFrame(ids.getBytes(US_ASCII), out);
    try {
      Container.writeFrame(Age.encrypt(content, keys), out);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt " + name + ": " + e.getMessage(), e);
    }
    return object.toByteArray();
  }

  private synchronized void noteWritten(String ids) {
    keyChanges += lastIds == null || lastIds.equals(ids) ? 0 : 1;
    lastIds = ids;
    writing = true;
  }

  private synchronized void noteRead(String name, String ids) {
    if (!writing && name.startsWith(Segment.PREFIX) && name.compareTo(lastSegment) > 0) {
      lastSegment = name;
      lastIds = ids;
    }
  }

  private static boolean startsWith(byte[] bytes, byte[] start) {
    return bytes.length >= start.length
        && Arrays.equals(bytes, 0, start.length, start, 0, start.length);
  }

  private static byte[] firstSection(String name, byte[] plain) throws IOException {
    return Container.readFrame(name, new ByteArrayInputStream(plain, PLAIN.length, plain.length));
  }

  /** How the plain object with this first section begins. */
  private static byte[] head(byte[] firstSection) throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    head.write(PLAIN);
    Container.writeFrame(firstSection, new DataOutputStream(head));
    return head.toByteArray();
  }

  @Override
  public InputStream get(String name) throws IOException {
    PushbackInputStream in = new PushbackInputStream(store.get(name), ENCRYPTED.length);
    try {
      byte[] signature = in.readNBytes(ENCRYPTED.length);
      if (!Arrays.equals(signature, ENCRYPTED)) {
        noteRead(name, "");
        in.unread(signature);
        return in;
      }
      byte[] head = head(Container.readFrame(name, in));
      String ids = new String(Container.readFrame(name, in), US_ASCII);
      hasEncrypted = true;
      noteRead(name, ids);
      return new Decryption(name, head, ids, in);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /** The plain object. It needs a key only beyond the header, which it then authenticates too. */
  private final class Decryption extends InputStream {
    private final String name;
    private final byte[] head;
    private final String ids;
    private final InputStream stored;
    private ByteArrayInputStream plain;
    private boolean decrypted;

    Decryption(String name, byte[] head, String ids, InputStream stored) {
      this.name = name;
      this.head = head;
      this.ids = ids;
      this.stored = stored;
      plain = new ByteArrayInputStream(head);
    }

    @Override
    public int read() throws IOException {
      return source().read();
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      return length == 0 ? 0 : source().read(into, from, length);
    }

    private InputStream source() throws IOException {
      if (!decrypted && plain.available() == 0) {
        byte[] whole = decrypt();
        if (!startsWith(whole, head) || stored.read() >= 0) {
          throw new DamagedArchiveException(name, "is damaged: it was changed after encryption");
        }
        plain = new ByteArrayInputStream(whole, head.length, whole.length - head.length);
        decrypted = true;
      }
      return plain;
    }

    private byte[] decrypt() throws IOException {
      String identity =
          Stream.of(ids.split(" "))
              .map(identities::get)
              .filter(Objects::nonNull)
              .findAny()
              .orElse(null);
      if (identity == null) {
        throw new IOException(
            name
                + " is encrypted to "
                + ids.replace(" ", " and ")
                + (identities.isEmpty()
                    ? "; pass a secret key with --identity FILE"
                    : "; no --identity has a matching secret key"));
      }
      try {
        return Age.decrypt(Container.readFrame(name, stored), identity);
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        throw new DamagedArchiveException(
            name, "is damaged: it fails authentication: " + e.getMessage());
      }
    }

    @Override
    public void close() throws IOException {
      stored.close();
    }
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    return store.list(prefix);
  }

  @Override
  public void scan(String prefix, Consumer<Entry> sink) throws IOException {
    store.scan(prefix, sink);
  }

  @Override
  public void delete(String name) throws IOException {
    store.delete(name);
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return store.toString();
  }
}
