#!/bin/sh
# Before removal and upgrade, as Debian's prerm and RPM's %preun. The services go on during an upgrade.
set -e

if [ "$1" = remove ] || [ "$1" = 0 ]; then
    [ ! -d /run/systemd/system ] || systemctl disable --now --quiet trunkline trunkline-agent trunkline-backup.timer
fi
# RPM calls this for the old version after it has installed the new one, whose compiled modules are needed.
[ "$1" = 1 ] || find /usr/lib/trunkline -name __pycache__ -prune -exec rm -rf {} +
