package io.vigil.backup.archive;

import com.exceptionfactory.jagged.PayloadException;
import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;

/** The age format with X25519 keys. Only this class needs the library. */
final class Age {
  private Age() {}

  /** Throws unless it is a valid secret key. */
  static String recipientOf(String identity) throws GeneralSecurityException {
    byte[] encoded = identity.getBytes(StandardCharsets.US_ASCII);
    return new X25519KeyFactory().translateKey(new SecretKeySpec(encoded, "X25519")).toString();
  }

  static byte[] encrypt(byte[] plain, List<String> recipients)
      throws IOException, GeneralSecurityException {
    List<RecipientStanzaWriter> writers = new ArrayList<>();
    for (String recipient : recipients) {
      writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(recipient));
    }
    ByteArrayOutputStream file = new ByteArrayOutputStream(plain.length + 4096);
    try (WritableByteChannel out =
        new StandardEncryptingChannelFactory()
            .newEncryptingChannel(Channels.newChannel(file), writers)) {
      for (ByteBuffer rest = ByteBuffer.wrap(plain); rest.hasRemaining(); ) {
        out.write(rest);
      }
    }
    return file.toByteArray();
  }

  /** Returns nothing unless all of it is authentic. */
  static byte[] decrypt(byte[] file, String identity) throws IOException, GeneralSecurityException {
    RecipientStanzaReader reader =
        X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(identity);
    try (InputStream in =
        Channels.newInputStream(
            new StandardDecryptingChannelFactory()
                .newDecryptingChannel(
                    Channels.newChannel(new ByteArrayInputStream(file)), List.of(reader)))) {
      return in.readAllBytes();
    } catch (PayloadException e) {
      throw new GeneralSecurityException(e.getMessage(), e);
    }
  }
}
