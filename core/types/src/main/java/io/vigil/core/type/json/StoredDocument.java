package io.vigil.core.type.json;

import io.vigil.core.base.KeyHash;
import io.vigil.core.keyspace.Contents;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.spec.CommandError;

/** Collects the one field of a stored document and decodes it. */
final class StoredDocument {
  /** The encoding version of RedisJSON up to 8.6 and of valkey-json: JSON text. */
  static final int TEXT_VERSION = 3;

  /** The encoding version from RedisJSON 8.8 on. */
  static final int CBOR_VERSION = 4;

  private final KeyHash hash;
  private final Assembler document;
  private final CborReader cbor;
  private TextReader text;
  private long arrivedBytes;
  private boolean complete;

  /** Without {@code contents}, the whole document stays on the heap. */
  StoredDocument(KeyHash hash, Contents contents) {
    this.hash = hash;
    this.document = new Assembler(hash, contents);
    this.cbor = new CborReader(document);
  }

  static RdbException unexpectedField() {
    return RdbException.corrupt("Invalid JSON document: expected one string");
  }

  /** Takes a string field of {@code total} bytes, or the next piece of it. */
  void add(int version, byte[] array, int offset, int length, long total) throws RdbException {
    if (complete) {
      throw unexpectedField();
    }
    arrivedBytes += length;
    complete = arrivedBytes == total;
    try {
      if (version == TEXT_VERSION) {
        addText(array, offset, length, total);
      } else {
        cbor.feed(array, offset, offset + length);
      }
      if (complete) {
        document.finish();
      }
    } catch (CommandError e) {
      throw RdbException.corrupt("Invalid JSON document: " + e.text());
    }
  }

  private void addText(byte[] array, int offset, int length, long total) throws RdbException {
    if (length == total && total <= Assembler.SPILL_BYTES) {
      new JsonParser(array, offset, length, hash, document.out).parse();
      document.added(1);
      return;
    }
    text = text == null ? new TextReader(document) : text;
    text.feed(array, offset, offset + length);
    if (complete) {
      text.finish();
    }
  }

  /** To be called after the last field. */
  void end() throws RdbException {
    if (!complete) {
      throw unexpectedField();
    }
  }

  /** The tree that holds the document or its first part; null if it is {@link #packed}. */
  JsonTree tree() {
    return document.tree();
  }

  Value packed() {
    return document.out.value();
  }
}
