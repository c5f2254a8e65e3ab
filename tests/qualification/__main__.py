"""`make qualify`."""

import signal
import sys

from tests.qualification.parts import all_parts
from tests.qualification.run import qualify

if signal.getsignal(signal.SIGHUP) is signal.SIG_IGN:
    sys.exit("SIGHUP is ignored, as under nohup, so the tests could not reload nodes: use setsid or tmux instead")

sys.exit(qualify(all_parts(), sys.argv[1:]))
