package io.vigil.admin.tool;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Access;
import io.vigil.admin.discovery.Connector;
import io.vigil.core.base.Numbers;
import io.vigil.core.env.TlsOptions;
import io.vigil.transport.PeerNames;
import io.vigil.transport.TlsClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The options and variables of redis-cli that say where and how to connect. */
public class ConnectionOptions {
  /** Their names, as parts of an {@link Options.Syntax}. */
  public static final String FLAGS = "--(tls|insecure|askpass|no-auth-warning)";

  public static final String VALUED =
      "-[hpsua]|--(pass|user|sni|cacert|cacertdir|cert|key|tls-ciphers|tls-ciphersuites)";

  public String host = "127.0.0.1";
  public int port = 6379;
  public String socketPath;
  public int database;
  public String user;
  public byte[] password;
  public boolean askPassword;
  public boolean tls;
  public String authorityFile;
  public String authorityDirectory;
  public String certificateFile;
  public String keyFile;

  /** The host of a rediss:// URI, which is sent unless --sni names another. */
  String uriServerName;

  /** What a tool's TLS options begin with, for its errors. */
  public String optionPrefix = "--";

  private String serverName;
  private String tlsCiphers;
  private String tlsCipherSuites;
  private boolean trustsAnybody;
  private boolean warnAboutPassword = true;

  /** Those among a tool's options. */
  public static ConnectionOptions of(Options given) {
    Options.require(!given.has("-a") || !given.has("--pass"), "give either -a or --pass");
    ConnectionOptions options = new ConnectionOptions();
    for (String name : given.names()) {
      if (!options.flag(name) && name.matches(VALUED)) {
        options.option(name, given.bytes(name));
      }
    }
    return options;
  }

  /** Takes an option without a value; false if it is none of these. */
  public boolean flag(String name) {
    switch (name) {
      case "--no-auth-warning" -> warnAboutPassword = false;
      case "--askpass" -> askPassword = true;
      case "--tls" -> tls = true;
      case "--insecure" -> trustsAnybody = true;
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Takes an option with its value; false if it is none of these. */
  public boolean option(String name, byte[] bytes) {
    String value = new String(bytes, StandardCharsets.UTF_8);
    switch (name) {
      case "-h" -> host = value;
      case "-p" -> port = (int) Numbers.leadingLong(value);
      case "-s" -> socketPath = value;
      case "-u" -> ServerUri.apply(value, this);
      case "-a", "--pass" -> password = bytes;
      case "--user" -> user = value;
      case "--sni" -> serverName = value;
      case "--cacert" -> authorityFile = value;
      case "--cacertdir" -> authorityDirectory = value;
      case "--cert" -> certificateFile = value;
      case "--key" -> keyFile = value;
      case "--tls-ciphers" -> tlsCiphers = value;
      case "--tls-ciphersuites" -> tlsCipherSuites = value;
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Each VALKEYCLI_ variable takes the place of its REDISCLI_ counterpart, as in valkey-cli. */
  public static Map<String, String> withValkeyNames(Map<String, String> environment) {
    Map<String, String> merged = new HashMap<>(environment);
    environment.forEach(
        (name, value) -> {
          if (name.startsWith("VALKEYCLI_")) {
            merged.put(name.replace("VALKEYCLI_", "REDISCLI_"), value);
          }
        });
    return merged;
  }

  /** Asks for the password if an option says so; without any, takes the variable's. */
  public void choosePassword(
      Map<String, String> environment, InputStream in, boolean inputIsTerminal, PrintStream err) {
    if (warnAboutPassword && password != null) {
      err.println(
          "Warning: Using a password with '-a' or '-u' option on the command line interface may not"
              + " be safe.");
    }
    if (askPassword) {
      password = InputLine.askPassword("Please input password: ", in, inputIsTerminal);
    } else if (password == null && environment.containsKey("REDISCLI_AUTH")) {
      password = environment.get("REDISCLI_AUTH").getBytes(StandardCharsets.UTF_8);
    }
  }

  public Address address() {
    return socketPath != null ? new Address.Unix(socketPath) : new Address.Tcp(host, port);
  }

  /** For every member of the deployment. It reads the TLS files. */
  public Access access(Map<String, String> environment) throws IOException {
    Access.Login login = new Access.Login(user, password);
    String other = environment.get("VIGIL_SENTINEL_AUTH");
    Access.Login sentinelLogin =
        other == null
            ? login
            : new Access.Login(
                environment.get("VIGIL_SENTINEL_USER"), other.getBytes(StandardCharsets.UTF_8));
    return new Access(login, sentinelLogin, tlsClient(), tlsClient(true), authorityFile);
  }

  /** Null without {@code --tls}. It reads the files. */
  public TlsClient tlsClient() throws IOException {
    return tls ? tlsClient(trustsAnybody) : null;
  }

  private TlsClient tlsClient(boolean insecure) throws IOException {
    if ((certificateFile == null) != (keyFile == null)) {
      throw new IOException("Client cert and key must both be specified or skipped");
    }
    return new TlsClient(
        new TlsClient.Options(
            keyFile == null ? null : new TlsOptions.KeyPair(certificateFile, keyFile, null),
            authorityFile,
            authorityDirectory,
            insecure,
            serverName != null ? serverName : uriServerName,
            tlsCiphers,
            tlsCipherSuites),
        insecure ? null : peerNames());
  }

  private PeerNames peerNames() throws IOException {
    List<String> given = new ArrayList<>();
    for (Address seed : Connector.addresses(new Address.Tcp(host, port))) {
      given.add(((Address.Tcp) seed).host());
    }
    if (serverName != null) {
      given.add(serverName);
    }
    return new PeerNames(
        given,
        authorityFile != null || authorityDirectory != null,
        name ->
            name.matches("[a-zA-Z0-9*][a-zA-Z0-9.-]*")
                ? "add " + optionPrefix + "sni " + name.replace("*", "any")
                : "add " + optionPrefix + "insecure, which skips all checks");
  }
}
