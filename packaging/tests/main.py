"""Runs one test module and prints the totals that ./vigil test reads. Started by ./run."""

import logging
import sys
import unittest

logging.disable()  # redis-py logs a stack trace for every retry
result = unittest.main(module=None, exit=False, verbosity=2, warnings="ignore").result
failed = len(result.failures + result.errors)
print(f"{max(0, result.testsRun - failed)} passed, {failed} failed, 0 skipped")
sys.exit(1 if failed or not result.testsRun else 0)
