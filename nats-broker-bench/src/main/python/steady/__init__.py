"""The benchmark at a steady rate; __main__.py describes it."""
from typing import Any, Dict

Row = Dict[str, Any]  # the figures of one side in one scenario, as --json saves them
Results = Dict[str, Dict[str, Row]]  # by scenario and side
