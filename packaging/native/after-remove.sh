#!/bin/sh
# After removal, as Debian's postrm and RPM's %postun. Only a purge removes the state and the user.
set -e

if [ "$1" = purge ]; then
    rm -rf /var/lib/trunkline /etc/trunkline
    ! getent passwd trunkline >/dev/null || userdel trunkline
fi
# RPM has forgotten the folders of an older version that still contained compiled modules at the upgrade.
[ "$1" != 0 ] || [ ! -d /usr/lib/trunkline ] || find /usr/lib/trunkline -type d -empty -delete
[ ! -d /run/systemd/system ] || systemctl daemon-reload
