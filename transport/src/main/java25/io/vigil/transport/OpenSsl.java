package io.vigil.transport;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * The functions of the system's OpenSSL 3. All take at most four integers or pointers, which x86-64
 * and AArch64 pass in registers, so one method handle serves them all and is linked and compiled
 * only once. Callers must cast the result of a function that returns an {@code int}.
 */
@SuppressWarnings({"restricted", "ImmutableEnumChecker"}) // Loaded only with native access.
enum OpenSsl {
  BIO_CTRL("BIO_ctrl"),
  BIO_NEW("BIO_new"),
  BIO_READ("BIO_read"),
  BIO_S_MEM("BIO_s_mem"),
  BIO_WRITE("BIO_write"),
  D2I_AUTOPRIVATEKEY("d2i_AutoPrivateKey"),
  D2I_X509("d2i_X509"),
  ERR_CLEAR_ERROR("ERR_clear_error"),
  ERR_GET_ERROR("ERR_get_error"),
  ERR_REASON_ERROR_STRING("ERR_reason_error_string"),
  EVP_PKEY_FREE("EVP_PKEY_free"),
  I2D_X509("i2d_X509"),
  OPENSSL_INIT_SSL("OPENSSL_init_ssl"),
  OPENSSL_SK_NUM("OPENSSL_sk_num"),
  OPENSSL_SK_VALUE("OPENSSL_sk_value"),
  OPENSSL_VERSION("OpenSSL_version"),
  SSL_CTRL("SSL_ctrl"),
  SSL_CTX_ADD_CLIENT_CA("SSL_CTX_add_client_CA"),
  SSL_CTX_CHECK_PRIVATE_KEY("SSL_CTX_check_private_key"),
  SSL_CTX_CTRL("SSL_CTX_ctrl"),
  SSL_CTX_FREE("SSL_CTX_free"),
  SSL_CTX_NEW("SSL_CTX_new"),
  SSL_CTX_SET_CERT_VERIFY_CALLBACK("SSL_CTX_set_cert_verify_callback"),
  SSL_CTX_SET_CIPHERSUITES("SSL_CTX_set_ciphersuites"),
  SSL_CTX_SET_CIPHER_LIST("SSL_CTX_set_cipher_list"),
  SSL_CTX_SET_NUM_TICKETS("SSL_CTX_set_num_tickets"),
  SSL_CTX_SET_OPTIONS("SSL_CTX_set_options"),
  SSL_CTX_SET_SECURITY_LEVEL("SSL_CTX_set_security_level"),
  SSL_CTX_SET_SESSION_ID_CONTEXT("SSL_CTX_set_session_id_context"),
  SSL_CTX_SET_TIMEOUT("SSL_CTX_set_timeout"),
  SSL_CTX_SET_VERIFY("SSL_CTX_set_verify"),
  SSL_CTX_UP_REF("SSL_CTX_up_ref"),
  SSL_CTX_USE_CERTIFICATE("SSL_CTX_use_certificate"),
  SSL_CTX_USE_PRIVATEKEY("SSL_CTX_use_PrivateKey"),
  SSL_DO_HANDSHAKE("SSL_do_handshake"),
  SSL_FREE("SSL_free"),
  SSL_GET0_PEER_CERTIFICATE("SSL_get0_peer_certificate"),
  SSL_GET_ERROR("SSL_get_error"),
  SSL_NEW("SSL_new"),
  SSL_READ("SSL_read"),
  SSL_SET0_RBIO("SSL_set0_rbio"),
  SSL_SET0_WBIO("SSL_set0_wbio"),
  SSL_SET_ACCEPT_STATE("SSL_set_accept_state"),
  SSL_SET_CONNECT_STATE("SSL_set_connect_state"),
  SSL_SHUTDOWN("SSL_shutdown"),
  SSL_WRITE("SSL_write"),
  TLS_METHOD("TLS_method"),
  X509_FREE("X509_free"),
  X509_STORE_CTX_GET0_UNTRUSTED("X509_STORE_CTX_get0_untrusted"),
  X509_STORE_CTX_SET_ERROR("X509_STORE_CTX_set_error");

  /** Its exit handler would free state that other threads are still using. */
  private static final long INIT_NO_ATEXIT = 0x80000;

  private static final long INIT_LOAD_SSL_STRINGS = 0x200000;

  private static final MethodHandle CALL =
      Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

  private final String symbol;

  /** Null if the library or the function is missing. */
  private final MemorySegment function;

  OpenSsl(String symbol) {
    this.symbol = symbol;
    function = Library.SYMBOLS.flatMap(library -> library.find(symbol)).orElse(null);
  }

  private static final class Library {
    static final String NAME = "libssl.so.3";
    static final Optional<SymbolLookup> SYMBOLS = open();

    private static Optional<SymbolLookup> open() {
      try {
        return Optional.of(SymbolLookup.libraryLookup(NAME, Arena.global()));
      } catch (IllegalArgumentException ignored) {
        return Optional.empty(); // Reported by initialize.
      }
    }
  }

  /** Must succeed before any call; may be repeated. */
  static void initialize() throws IOException {
    if (Library.SYMBOLS.isEmpty()) {
      throw new IOException("cannot load " + Library.NAME);
    }
    for (OpenSsl each : values()) {
      if (each.function == null) {
        throw new IOException(Library.NAME + " lacks " + each.symbol);
      }
    }
    check(OPENSSL_INIT_SSL.call(INIT_NO_ATEXIT | INIT_LOAD_SSL_STRINGS));
  }

  long call(long a) {
    return call(a, 0, 0, 0);
  }

  long call(long a, long b) {
    return call(a, b, 0, 0);
  }

  long call(long a, long b, long c) {
    return call(a, b, c, 0);
  }

  long call(long a, long b, long c, long d) {
    try {
      return (long) CALL.invokeExact(function, a, b, c, d);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable impossible) {
      throw new AssertionError(impossible);
    }
  }

  /** Calls a function that returns a new object, or null on failure. */
  long create(long argument) throws IOException {
    long object = call(argument);
    if (object == 0) {
      throw takeError();
    }
    return object;
  }

  /** Returns an {@code int} result that is positive on success. */
  static int check(long result) throws IOException {
    if ((int) result <= 0) {
      throw takeError();
    }
    return (int) result;
  }

  /** Returns this thread's first error and clears the rest. */
  static IOException takeError() {
    long reason = ERR_REASON_ERROR_STRING.call(ERR_GET_ERROR.call(0));
    clearErrors();
    return new SSLException(reason == 0 ? "unknown OpenSSL error" : text(reason));
  }

  /** An error left in the thread's queue would be blamed on the next connection. */
  static void clearErrors() {
    ERR_CLEAR_ERROR.call(0);
  }

  static String text(long address) {
    return MemorySegment.ofAddress(address).reinterpret(Integer.MAX_VALUE).getString(0);
  }
}
