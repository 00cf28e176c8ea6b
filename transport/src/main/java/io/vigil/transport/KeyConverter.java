package io.vigil.transport;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.SecureClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Runs {@link BouncyCastleKeys}. The library is optional for an application. The launcher keeps its
 * large signed jars off the class path, where every service lookup would open them, so there they
 * get a class loader of their own.
 */
final class KeyConverter {
  /** Kept, since loading the library anew would stall each change of the TLS settings. */
  private static Method isolated;

  private KeyConverter() {}

  /**
   * Converts a private key to plain PKCS#8.
   *
   * @param block the key in PEM
   * @param password one character per byte; may be null unless the key is encrypted
   */
  static byte[] toPkcs8(String block, String password) throws IOException {
    try {
      return System.getProperty("vigil.home") == null
          ? BouncyCastleKeys.toPkcs8(block, password)
          : (byte[]) isolated().invoke(null, block, password);
    } catch (InvocationTargetException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } catch (ReflectiveOperationException | URISyntaxException | NoClassDefFoundError e) {
      throw new IOException(
          "a key that is encrypted or not in PKCS#8 needs the library"
              + " org.bouncycastle:bcpkix-jdk18on. Add that dependency, or convert the key with"
              + " 'openssl pkcs8 -topk8 -nocrypt'",
          e);
    }
  }

  private static synchronized Method isolated()
      throws IOException, ReflectiveOperationException, URISyntaxException {
    if (isolated == null) {
      CodeSource own = KeyConverter.class.getProtectionDomain().getCodeSource();
      isolated =
          new JarLoader(Path.of(own.getLocation().toURI()).getParent())
              .loadClass("io.vigil.transport.BouncyCastleKeys")
              .getDeclaredMethod("toPkcs8", String.class, String.class);
      isolated.setAccessible(true);
    }
    return isolated;
  }

  /** Unlike URLClassLoader it checks no signatures, which takes longer than reading the key. */
  private static final class JarLoader extends SecureClassLoader {
    private final List<ZipFile> jars = new ArrayList<>();

    JarLoader(Path folder) throws IOException {
      super(getPlatformClassLoader());
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(folder, "{transport,bc*-jdk18on*}.jar")) {
        for (Path file : files) {
          jars.add(new ZipFile(file.toFile()));
        }
      }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      for (ZipFile jar : jars) {
        ZipEntry entry = jar.getEntry(name.replace('.', '/') + ".class");
        if (entry != null) {
          try (InputStream in = jar.getInputStream(entry)) {
            byte[] bytes = in.readAllBytes();
            // Some JDKs look up a cipher's jar, and check it themselves.
            CodeSource source =
                new CodeSource(Path.of(jar.getName()).toUri().toURL(), (CodeSigner[]) null);
            return defineClass(name, bytes, 0, bytes.length, source);
          } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
          }
        }
      }
      throw new ClassNotFoundException(name);
    }
  }
}
