#!/bin/sh
# Runs the installed Python 3.15 with the package's modules. One that the admin has installed wins over the system's.
# The links in local/ and system/ lead to /usr/local/bin and /usr/bin, and put that Python into the virtual environment.
for python in /usr/lib/trunkline/local/python3.15 /usr/lib/trunkline/system/python3.15; do
    [ ! -x "$python" ] || exec "$python" "$@"
done

cat >&2 <<END
trunkline needs Python 3.15, and finds none that this user can run.
Install your distribution's package python3.15. If it has none, take one from another source, and link it:
  micromamba create --prefix /opt/python --channel conda-forge python=3.15
  ln -s /opt/python/bin/python3.15 /usr/local/bin/
The service cannot use a Python under /home or /root.
END
exit 1
