"""Starts the program that the first argument names, with the library beside this file instead of the copy in the program's folder."""

import os
import sys
import types

del sys.argv[0]
path = sys.argv[0]
# The folder of this file stays the first one in which `import` looks.
sys.path[:0] = [os.path.dirname(__file__), os.path.dirname(os.path.realpath(path))]

program = sys.modules["__main__"] = types.ModuleType("__main__")
program.__file__ = path
with open(path, "rb") as file:
    source = file.read()

try:
    exec(compile(source, path, "exec"), vars(program))
except Exception as error:
    # The first frame of the traceback is this file, which the program's author does not know.
    frames = error.__traceback__.tb_next if error.__traceback__ else None
    sys.excepthook(type(error), error.with_traceback(frames), frames)
    sys.exit(1)
