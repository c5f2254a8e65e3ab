#!/bin/sh
# Runs an installed Python of a supported version with the package's modules: the system's python3 if it is one, or else
# the newest. It is chosen at each start, so the package goes on working when Python is upgraded.
# The links in system/ and local/ lead to /usr/bin and /usr/local/bin, and put that Python into the virtual environment.
chosen=
for version in 3.11 3.12 3.13 3.14; do
    # Of two with the same version, the one that the admin has installed wins.
    for python in /usr/lib/trunkline/system/python$version /usr/lib/trunkline/local/python$version; do
        [ -x "$python" ] || continue
        chosen=$python
        [ "$python" -ef /usr/bin/python3 ] && break 2
    done
done
[ -z "$chosen" ] || exec "$chosen" "$@"

cat >&2 <<END
trunkline needs Python 3.11 to 3.14, and finds none that this user can run. Install one beside the system's python3:
  RHEL, Rocky Linux, AlmaLinux:  dnf install python3.12
  Ubuntu 22.04:                  apt install python3.11
  one from another source:       ln -s /opt/python/bin/python3.12 /usr/local/bin/
The service cannot use a Python under /home or /root.
END
exit 1
