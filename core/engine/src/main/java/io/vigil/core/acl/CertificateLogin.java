package io.vigil.core.acl;

import io.vigil.core.config.Settings;
import io.vigil.core.session.Session;
import java.util.List;

/** {@code tls-auth-clients-user}: authenticates a client as the user that its certificate names. */
public record CertificateLogin(Settings settings, AccessControl access) {
  public void attempt(Session session) {
    if (settings.tlsAuthClientsUser.is("off")) {
      return;
    }
    List<String> names = session.connection().certificateNames(settings.tlsAuthClientsUser.get());
    for (String name : names) {
      User user = access.user(name);
      if (user != null && user.isEnabled()) {
        session.authenticated(user);
        return;
      }
    }
    if (!names.isEmpty()) {
      access.log().certificateDenied();
    }
  }
}
