package io.vigil.core.persist.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.base.Crc64;
import io.vigil.core.env.Disk.DiskFile;
import io.vigil.core.env.Env;
import io.vigil.core.rdb.CompressedFile;
import io.vigil.core.rdb.RdbException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Tells a damaged RDB file from an intact one that this server cannot load. */
final class RdbDamage {
  private static final int BLOCK_BYTES = 64 * 1024;

  private RdbDamage() {}

  /** A flipped bit can look like a newer version or a huge value, so the checksum decides. */
  static boolean explains(RdbException failure, Env env, String path) {
    try (DiskFile file = env.disk().open(path)) {
      long left = file.size() - Long.BYTES;
      if (left < 0) {
        return true;
      }
      byte[] block = new byte[BLOCK_BYTES];
      int signatureBytes = file.readFully(block, 0, CompressedFile.SIGNATURE.length());
      if (new String(block, 0, signatureBytes, ISO_8859_1).equals(CompressedFile.SIGNATURE)) {
        return isMalformed(failure); // A block's checksum is compared before its content is read.
      }
      file.seek(0);
      long crc = 0;
      int length;
      while ((length = file.readFully(block, 0, (int) Math.min(left, block.length))) > 0) {
        crc = Crc64.update(crc, block, 0, length);
        left -= length;
      }
      file.readFully(block, 0, Long.BYTES);
      long stored = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN).getLong();
      return stored == 0 ? isMalformed(failure) : stored != crc;
    } catch (IOException e) {
      env.log().warning("Cannot read " + path + ": " + e.getMessage());
      return true;
    }
  }

  private static boolean isMalformed(RdbException failure) {
    return switch (failure.kind()) {
      case SIGNATURE, CHECKSUM, TRUNCATED, CORRUPT, UNKNOWN_ENCODING -> true;
      case VERSION, UNSUPPORTED, NO_ROOM -> false;
    };
  }
}
