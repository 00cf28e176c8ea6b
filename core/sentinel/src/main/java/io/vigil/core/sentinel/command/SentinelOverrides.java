package io.vigil.core.sentinel.command;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.sentinel.group.Group;
import io.vigil.core.sentinel.group.Groups;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.SignedHello;
import io.vigil.core.sentinel.net.HelloMessage;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;

/** The commands of a data node that a Sentinel implements in its own way. */
public final class SentinelOverrides {
  private final LocalSentinel sentinel;
  private final Groups groups;
  private final RemoteAccess access;

  public SentinelOverrides(LocalSentinel sentinel, Groups groups, RemoteAccess access) {
    this.access = access;
    this.sentinel = sentinel;
    this.groups = groups;
  }

  public CommandSpec publish() {
    return command("publish")
        .group(CommandGroup.PUBSUB)
        .since("2.0.0")
        .arity(3)
        .flags(
            CommandFlag.PUBSUB,
            CommandFlag.LOADING,
            CommandFlag.STALE,
            CommandFlag.FAST,
            CommandFlag.SENTINEL)
        .arguments(arg("channel", Type.STRING), arg("message", Type.STRING))
        .summary("Receives another Sentinel's hello message.")
        .complexity("O(1)")
        .handler(this::receive);
  }

  private void receive(Invocation call) {
    if (!call.text(1).equals(HelloMessage.CHANNEL)) {
      throw new CommandError("ERR Only HELLO messages are accepted by Sentinel instances.");
    }
    SignedHello message = SignedHello.parse(call.text(2));
    HelloMessage hello = HelloMessage.parse(message.hello());
    Group group = hello == null ? null : groups.find(hello.primaryName());
    if (group != null
        && (access.speaksFor(group.primary(), call.session())
            || message.isValidFor(group.primary()))) {
      sentinel.receivedHello(message.hello(), true);
    }
    call.reply().integer(1);
  }

  public CommandSpec role() {
    return command("role")
        .group(CommandGroup.SERVER)
        .since("2.8.12")
        .arity(1)
        .flags(
            CommandFlag.NOSCRIPT,
            CommandFlag.LOADING,
            CommandFlag.STALE,
            CommandFlag.FAST,
            CommandFlag.SENTINEL)
        .categories(AclCategory.ADMIN, AclCategory.DANGEROUS)
        .summary("Returns the sentinel role and the names of the monitored primaries.")
        .complexity("O(N) for N groups")
        .handler(this::describeRole);
  }

  private void describeRole(Invocation call) {
    call.reply().array(2);
    call.reply().bulk("sentinel");
    call.reply().array(groups.all().size());
    groups.primaries().forEach(primary -> call.reply().bulk(primary.name()));
  }
}
