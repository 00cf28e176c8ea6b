package io.vigil.core.node;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.User;
import io.vigil.core.config.Settings;
import io.vigil.core.session.Session;

/** {@code tls-auth-clients-user}: authenticates a client as the user that its certificate names. */
record CertificateLogin(Settings settings, AccessControl access) {
  void attempt(Session session) {
    if (settings.tlsAuthClientsUser.is("off")) {
      return;
    }
    for (String name : session.connection().certificateNames(settings.tlsAuthClientsUser.get())) {
      User user = access.user(name);
      if (user != null && user.isEnabled()) {
        session.authenticated(user);
        return;
      }
    }
  }
}
