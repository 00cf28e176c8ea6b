package io.vigil.server;

import io.vigil.transport.KeyDecryptor;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@link BouncyCastleKeys} on demand. The launcher keeps Bouncy Castle's large signed jars off
 * the class path, where every service lookup would open them; they lie beside the server's jar.
 */
public final class IsolatedKeyDecryptor implements KeyDecryptor {
  @Override
  public byte[] decrypt(byte[] encrypted, String password) throws IOException {
    if (IsolatedKeyDecryptor.class.getResource("/org/bouncycastle/pkcs/PKCSException.class")
        != null) {
      return BouncyCastleKeys.decrypt(encrypted, password);
    }
    try (URLClassLoader loader = new URLClassLoader(jars(), ClassLoader.getPlatformClassLoader())) {
      return (byte[])
          loader
              .loadClass("io.vigil.server.BouncyCastleKeys")
              .getMethod("decrypt", byte[].class, String.class)
              .invoke(null, encrypted, password);
    } catch (InvocationTargetException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } catch (ReflectiveOperationException | URISyntaxException | NoClassDefFoundError e) {
      throw new IOException("this key needs Bouncy Castle, which cannot be loaded: " + e, e);
    }
  }

  private static URL[] jars() throws IOException, URISyntaxException {
    URL server = IsolatedKeyDecryptor.class.getProtectionDomain().getCodeSource().getLocation();
    List<URL> jars = new ArrayList<>(List.of(server));
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of(server.toURI()).getParent(), "bc*-jdk18on*.jar")) {
      for (Path file : files) {
        jars.add(file.toUri().toURL());
      }
    }
    return jars.toArray(URL[]::new);
  }
}
