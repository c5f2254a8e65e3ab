#!/bin/sh
# After installation and upgrade, as Debian's postinst and RPM's %post.
set -e

[ "$1" != configure ] && [ "$1" != 1 ] && [ "$1" != 2 ] && exit 0

getent passwd trunkline >/dev/null || useradd --system --user-group --home-dir /var/lib/trunkline \
    --no-create-home --shell /usr/sbin/nologin trunkline

# The service cannot write here, and would compile all modules at each start.
compile="/usr/lib/trunkline/bin/python3 -m compileall -q -j 0 /usr/lib/trunkline/lib/python3"
if /usr/lib/trunkline/bin/python3 -c ''; then
    $compile || true
else
    echo "Then run this, so that trunkline starts quickly: $compile" >&2
fi

if [ "$1" = 1 ] || { [ "$1" = configure ] && [ -z "$2" ]; }; then
    echo "Start the node with: systemctl enable --now trunkline. Options and the web console: /etc/trunkline/options"
    echo "Or, for a further node or an agent, paste the command that \`trunkline invite\` prints on the first node."
    if grep -Eqs '^ *[0-9]+: [0-9A-F]+:0035 ' /proc/net/udp /proc/net/udp6; then
        echo "Another program uses port 53: the node will listen only on the addresses where that port is free."
    fi
fi

if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    # The new version takes over from the running one without a lost query.
    systemctl --quiet is-active trunkline && systemctl reload trunkline || true
    # A reload does not start what the service wants. This fails if the timer is masked.
    systemctl --quiet is-active trunkline && systemctl start trunkline-backup.timer 2>/dev/null || true
    systemctl try-restart trunkline-agent || true
fi
