"""The garbage collector is off while a node loads its modules."""

import gc

from trunkline.runtime.memory import tune_gc


def test_tuning_switches_the_collector_on() -> None:
    thresholds = gc.get_threshold()
    gc.disable()
    try:
        tune_gc()
        assert gc.isenabled()
    finally:
        gc.enable()
        gc.set_threshold(*thresholds)
