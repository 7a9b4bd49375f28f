"""Notes which line of a Python program sends what. See ../notes.go for the format."""
import functools
import os
import re
import sys

FOLDER = os.path.dirname(__file__)
RUNTIME = os.path.dirname(os.__file__) + "/"
START = os.getcwd()
MAX_BYTES = 8192
LAUNCHERS = {"celery", "daphne", "django", "dramatiq", "flask", "gunicorn", "huey", "hypercorn", "pytest", "rq", "uvicorn"}
# What has called these has only started a loop, a command or a view, as manage.py does.
DISPATCHERS = ("/asyncio/events.py", "/asyncio/runners.py", "/click/core.py", "/django/core/handlers/base.py",
               "/django/core/management/base.py")
cached = functools.lru_cache(maxsize=None)


@cached
def installed_in(folder):
    """Returns the names of what `pip install --target` has put into a folder."""
    names = set()
    for entry in os.listdir(folder) if os.path.isdir(folder) else []:
        record = os.path.join(folder, entry, "RECORD")
        if entry.endswith(".dist-info") and os.path.exists(record):
            with open(record) as lines:
                names.update(re.split("[/,]", line)[0] for line in lines)
    return names


def package_of(file):
    match = re.match(r".*/(?:site|dist)-packages/([^/]+)", file)
    if match:
        return match.group(1)
    for folder in map(os.path.abspath, sys.path):
        name = file[len(folder) + 1:].split("/")[0]
        if file.startswith(folder + "/") and name in installed_in(folder):
            return name
    return None


def is_among(package, modules):
    """Reports whether a package has one of the modules, or is a sister, as shop_stripe is of shop."""
    names = {re.split("[.:]", module)[0] for module in modules} - LAUNCHERS - {""}
    return any((package + "_").startswith(name + "_") for name in names)


@cached
def owner_of(file):
    package, folder = package_of(file), os.path.dirname(file)
    if package:
        # A launcher is told the application, as in `gunicorn shop.wsgi`.
        named = [word.split("=")[-1] for word in sys.argv[1:] if re.fullmatch(r"(--app=)?\w+([.:]\w+)+", word)]
        named = [name for name in named if name.split(":")[0] in sys.modules]
        if is_among(package, named + [os.environ.get("DJANGO_SETTINGS_MODULE", "")]):
            return "project"
        registry = getattr(sys.modules.get("django.apps"), "apps", None)
        apps = [each.name for each in registry.app_configs.values() if each.models] if registry else []
        return "package" if is_among(package, apps + [package_of(sys.argv[0]) or os.path.basename(sys.argv[0])]) else ""
    is_launcher = folder == os.path.dirname(sys.executable) or folder.endswith("/bin") and not file.startswith(START + "/")
    return "" if is_launcher or folder == FOLDER or file.startswith(RUNTIME) or not os.path.isfile(file) else "project"


def is_patch(frame):
    """Reports whether a function of the project has replaced a method in a library's class."""
    code = frame.f_code
    classes = type(frame.f_locals.get(code.co_varnames[0])).__mro__ if code.co_argcount else ()
    return any(value.__code__ is code for each in classes if is_foreign(each)
               for value in vars(each).values() if type(value) is type(is_patch))


def is_foreign(kind):
    file = getattr(sys.modules.get(kind.__module__), "__file__", None)
    return bool(file) and not owner_of(os.path.join(START, file))


def place():
    frame, callee, found = sys._getframe(), "", ("", 0, "")
    while frame:
        file = os.path.join(START, frame.f_code.co_filename)
        if file.endswith(DISPATCHERS):
            break
        owner = owner_of(file)
        # All writes of a model pass through its override of the ORM's method. Its caller says more.
        is_override = frame.f_code.co_name == callee and callee in ("save", "delete")
        if owner == "project" and not is_override and not is_patch(frame):
            return owner, frame.f_lineno, file
        if owner and not found[0]:
            found = owner, frame.f_lineno, file
        frame, callee = frame.f_back, frame.f_code.co_name
    return found


def other_lines():
    """Returns the innermost line of the library that the project's innermost line has called, and then its callers."""
    frame, frames = sys._getframe(), []
    while frame:
        frames.append((frame.f_lineno, os.path.join(START, frame.f_code.co_filename)))
        frame = frame.f_back
    own = [at for at, (_, file) in enumerate(frames) if owner_of(file) == "project"]
    inner = [each for each in frames[:own[0]] if package_of(each[1])] if own else []
    library = [each for each in inner if package_of(each[1]) == package_of(inner[-1][1])]
    lines = [library[0] if len(library) < len(inner) else (0, "")]  # a driver is no such library
    end = next((at for at, (_, file) in enumerate(frames) if file.endswith(DISPATCHERS)), len(frames))
    lines += [frames[at] for at in own[1:] if at < end]
    return [">%d:%s" % each for each in lines]


def note(text):
    data = text.encode() if isinstance(text, str) else text
    line = "\t".join(map(str, [bytes(data[:MAX_BYTES]).hex(), *place(), *other_lines()])) + "\n"
    with open(FOLDER + "/notes", "ab", buffering=0) as notes:  # a daemon would close a file that stays open
        notes.write(line.encode())


def quietly(action):
    """A mistake here must not reach the program."""
    try:
        action()
    except Exception:
        pass


def watch(owner, method, text_of=lambda self, text, *_, **__: text):
    """Makes a note before each call of a method."""
    original = getattr(owner, method)

    @functools.wraps(original)
    def noting(*args, **options):
        quietly(lambda: note(text_of(*args, **options)))
        return original(*args, **options)

    setattr(owner, method, noting)


def watch_socket(module):
    watch(module.socket, "send")
    watch(module.socket, "sendall")


def watch_ssl(module):
    watch(module.SSLSocket, "send")
    watch(module.SSLSocket, "write")
    watch(module.SSLObject, "write")


def watch_psycopg2(module):
    """Its classes are written in C, so only subclasses can be changed."""
    @cached
    def cursor_class(base):
        cursor = type(base.__name__, (base,), {})
        watch(cursor, "execute", base.mogrify)
        return cursor

    @cached
    def connection_class(base):
        def cursor(self, name=None, cursor_factory=None, *args, **options):
            factory = cursor_factory or self.cursor_factory or module.extensions.cursor
            return base.cursor(self, name, cursor_class(factory) if isinstance(factory, type) else factory, *args, **options)

        chooses_cursor = getattr(base, "cursor", None) is not module.extensions.connection.cursor
        return base if chooses_cursor else type(base.__name__, (base,), {"cursor": cursor})

    connect = module._connect
    module._connect = lambda dsn, connection_factory=None, **options: connect(
        dsn, connection_factory=connection_class(connection_factory or module.extensions.connection), **options)


def watch_sqlite(module):
    connect = module.connect

    def tracing(*args, **options):
        connection = connect(*args, **options)
        connection.set_trace_callback(lambda sql: sql[:6].lower() == "select" or note(sql))
        return connection

    module.connect = tracing


# A driver needs an entry only if its C code writes to the socket.
DRIVERS = {
    "socket": watch_socket,
    "ssl": watch_ssl,
    "psycopg2": watch_psycopg2,
    "psycopg": lambda m: watch(m.cursor.BaseCursor, "_maybe_prepare_gen", lambda self, query, **_: query.query),
    "MySQLdb.connections": lambda m: watch(m.Connection, "query"),
    "sqlite3.dbapi2": watch_sqlite,
}


class Finder:
    """Changes each driver when the program imports it."""

    def find_spec(self, name, path=None, target=None):
        if name not in DRIVERS:
            return None
        others = (each for each in sys.meta_path[sys.meta_path.index(self) + 1:] if hasattr(each, "find_spec"))
        spec = next(filter(None, (each.find_spec(name, path, target) for each in others)), None)
        if spec and getattr(spec.loader, "name", None) == name:  # otherwise modules share the loader
            execute = spec.loader.exec_module

            def exec_module(module):
                execute(module)
                quietly(lambda: DRIVERS[name](module))

            spec.loader.exec_module = exec_module
        return spec


for loaded in DRIVERS.keys() & sys.modules.keys():
    quietly(lambda: DRIVERS[loaded](sys.modules[loaded]))
sys.meta_path.insert(0, Finder())

# This file hides the sitecustomize of the project or the machine, which must run too.
sys.path[:] = [each for each in sys.path if each != FOLDER]
this = sys.modules.pop(__name__)
try:
    __import__(__name__)
except ImportError as error:
    if error.name != __name__:
        raise
finally:
    sys.modules.setdefault(__name__, this)
