#!/bin/sh
# Before anything is unpacked, as Debian's preinst and RPM's %pre. Refuses an upgrade after which the service could not
# start. A first installation goes on, because apt and dnf may install Python after this package.
[ "$1" = upgrade ] || [ "$1" -ge 2 ] 2>/dev/null || exit 0

as_nobody() {
    chroot --userspec=65534:65534 / "$@"
}

# The one that python.sh would choose for the service, whose unit hides the home folders.
for python in /usr/local/bin/python3.15 /usr/bin/python3.15; do
    case $(readlink --canonicalize "$python") in /home/* | /root/* | /run/user/*) continue ;; esac
    as_nobody test -x "$python" || continue
    as_nobody "$python" -I -c 'import sqlite3, ssl' && exit 0
    break
done

cat >&2 <<END
trunkline was not upgraded: the new version needs Python 3.15, and finds none that the service can run.
The installed version goes on working. Upgrade again after these steps.
Install your distribution's package python3.15. If it has none, take one from another source, and link it:
  micromamba create --prefix /opt/python --channel conda-forge python=3.15
  ln -s /opt/python/bin/python3.15 /usr/local/bin/
The service cannot use a Python under /home or /root.
END
exit 1
