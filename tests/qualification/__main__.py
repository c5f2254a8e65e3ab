"""`make qualify`."""

import sys

from tests.qualification.parts import all_parts
from tests.qualification.run import qualify

sys.exit(qualify(all_parts(), sys.argv[1:]))
