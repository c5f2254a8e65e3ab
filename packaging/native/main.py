"""The command `trunkline` of the native packages, without the name of an interpreter: trunkline.sh starts it."""

import sys

# Child processes choose their Python anew: at a reload, an upgrade of the system may have removed this one.
sys.executable = "/usr/lib/trunkline/bin/python3"

from trunkline.__main__ import main  # noqa: E402

sys.exit(main())
