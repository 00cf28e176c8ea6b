package io.vigil.cli;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.tool.CliExit;
import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Reply;
import io.vigil.transport.PrivateFiles;
import io.vigil.transport.SystemErrors;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;

/**
 * The client as a replica. {@code --rdb} and {@code --functions-rdb} write the data that a replica
 * would begin with into a file; {@code --replica} drops them and shows the stream of commands.
 *
 * <pre>
 *   REPLCONF ...   what is wanted
 *   SYNC           $length CR LF data          from a file of the primary, or
 *                  $EOF:mark CR LF data mark   as they are made
 *                  commands, without end
 * </pre>
 */
record ReplicaMode(CliOptions options, CliSession session, OutputStream out, PrintStream err) {

  /** Writes the data into the file asked for. */
  int writeFile() throws IOException {
    String header = sync();
    RedisConnection connection = session.connection();
    if (options.file.equals("-")) {
      connection.copyPayload(header, out);
    } else {
      try (OutputStream file = open(options.file)) {
        connection.copyPayload(header, file);
      }
    }
    err.println("Transfer finished with success.");
    return 0;
  }

  private static OutputStream open(String file) throws IOException {
    try {
      return new FileOutputStream(PrivateFiles.createIfMissing(Path.of(file)).toFile());
    } catch (FileSystemException e) {
      throw new IOException(file + " (" + SystemErrors.reason(e) + ")", e);
    }
  }

  /** Shows what the primary tells its replicas, until the connection ends. */
  int showStream() throws IOException {
    String header = sync();
    RedisConnection connection = session.connection();
    connection.copyPayload(header, OutputStream.nullOutputStream());
    err.println("SYNC done. Logging commands from master.");
    if (header.startsWith("EOF:")) {
      // After data without a length the stream begins with the first acknowledgement.
      connection.send(List.of(Ascii.bytes("REPLCONF"), Ascii.bytes("ACK"), Ascii.bytes("0")));
    }
    ReplyFormat format = new CsvFormat();
    while (true) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      format.append(line, connection.read());
      line.writeTo(out);
      out.flush();
    }
  }

  /** False when the server does not know the option, which then is of an older one. */
  private boolean configure(String name, String value) throws IOException {
    if (session.connection().call("REPLCONF", name, value) instanceof Reply.Failure failure) {
      err.println("WARNING: REPLCONF " + name + ": " + failure.utf8());
      return false;
    }
    return true;
  }

  /** Says what is wanted, and returns the first line of the reply to SYNC. */
  private String request() throws IOException {
    configure("capa", "eof");
    if (options.mode != CliOptions.Mode.REPLICA) {
      configure("rdb-only", "1");
    }
    if (options.mode == CliOptions.Mode.FUNCTIONS_FILE
        && !configure("rdb-filter-only", "functions")) {
      throw new CliExit(1, "The server does not support a functions-only RDB.");
    }
    return session.connection().sync();
  }

  /** Returns false unless the server is a witness that knows its primary. */
  private boolean leaveWitness() throws IOException {
    NodeView node = NodeView.of(session.connection().call("INFO", "replication"));
    if (!node.isWitness() || !node.isLinked()) {
      return false;
    }
    err.println("This node is a witness. Asking its primary, " + node.source() + ".");
    session.connectTo(node.source().host(), node.source().port());
    if (!session.isConnected()) {
      throw new CliExit(1, null);
    }
    return true;
  }

  /** Asks for the data; returns what stands in front of them: a length, or EOF and the mark. */
  private String sync() throws IOException {
    String line = request();
    if (line.startsWith("-NOMASTERLINK") && leaveWitness()) {
      line = request();
    }
    if (!line.startsWith("$")) {
      throw new CliExit(1, "SYNC with master failed: " + line);
    }
    String header = line.substring(1);
    String bytes = header.startsWith("EOF:") ? "data of unknown length" : header + " bytes";
    String where =
        options.file == null ? "discarding them" : "writing them to '" + options.file + "'";
    err.println("SYNC sent to master, " + bytes + ", " + where);
    return header;
  }
}
