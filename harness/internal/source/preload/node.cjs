// Notes which line of a Node.js program sends what. See ../notes.go for the format.
//
// A write to a socket comes too late for that: a pool sends one caller's query on the stack of another. So a note is
// made where a driver takes the request. If no line of the program is on the stack then, promises lead back to one.
'use strict';
const fs = require('fs'), path = require('path'), url = require('url'), Module = require('module'), hooks = require('async_hooks');

const MAX_BYTES = 8192, MAX_FRAMES = 200;
const LAUNCHERS = /^(npm|pnpm|yarn|tsx|ts-node|nodemon|pm2|next|@nestjs)$/;

// A mistake here must not reach the program.
function quietly(action) {
  try { return action(); } catch { return undefined; }
}

// The package of a file, or its scope, which its sister packages share.
const packageOf = (file) => /.*\/(?:node_modules|share\/nodejs)\/([^/]+)/.exec(file)?.[1];
const started = quietly(() => packageOf(fs.realpathSync(process.argv[1])));
const pathOf = (name) => name.startsWith('file:') ? url.fileURLToPath(name) : name;

function cached(cache, key, make) {
  if (!cache.has(key)) cache.set(key, quietly(make));
  return cache.get(key);
}

function ownerOf(file) {
  if (!path.isAbsolute(file)) return undefined;
  const name = packageOf(file);
  if (!name) return 'project';
  if (/\/node_modules\/@[^/]+\/utils\//.test(file)) return undefined; // such a sister wraps the ORM for all others
  return started && !LAUNCHERS.test(started) && (name + '-').startsWith(started + '-') ? 'package' : undefined;
}

// The place in the source for a place in the code that runs.
function placeOf(name, line, column) {
  const file = pathOf(name), map = Module.findSourceMap(name);
  if (!map) { // a loader may have moved the lines
    return /\.([cm]?ts|[jt]sx)$/.test(file) && !process.features.typescript ? { owner: 'project' } : { owner: ownerOf(file), file, line };
  }
  const entry = map.findEntry(line - 1, column - 1);
  if (entry.generatedLine !== line - 1) return undefined; // a compiler has added it
  // webpack names a file relative to the project: webpack://shop/./lib/pay.ts?1a2b
  const bundled = /^webpack:\/\/(?:@[^/]*\/)?[^/]*\/([^?]*)/.exec(entry.originalSource)?.[1];
  const original = bundled ? path.resolve(decodeURIComponent(bundled)) : path.resolve(path.dirname(file), pathOf(entry.originalSource));
  const owner = ownerOf(original);
  return fs.existsSync(original) ? { owner, file: original, line: entry.originalLine + 1 } : { owner, file, line };
}

function stack() {
  const { prepareStackTrace, stackTraceLimit } = Error, holder = {};
  Error.prepareStackTrace = (_, frames) => frames;
  Error.stackTraceLimit = MAX_FRAMES;
  try {
    Error.captureStackTrace(holder, stack);
    return holder.stack;
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

// An origin is { place, callers, sent, isDeferred }: a line at one moment, its callers, and the requests
// that it has led to.
const origins = new WeakMap(), owners = new Map(), places = new Map();
let waiter; // the origin for which a pool runs a callback now

const placeOfFrame = (frame, name = frame.getFileName(), line = frame.getLineNumber(), column = frame.getColumnNumber()) =>
  name && name !== __filename ? cached(places, `${name}:${line}:${column}`, () => placeOf(name, line, column)) : undefined;

// The lines of an owner above a frame.
const callersOf = (frame, frames, owner) => frames.slice(frames.indexOf(frame) + 1)
  .filter((each) => !each.getFileName()?.startsWith('node:'))
  .map((each) => placeOfFrame(each)).filter((place) => place?.owner === owner);

// The innermost line of the library that does the work now. A driver is no such library.
function libraryLine() {
  const libraryOf = (frame) => packageOf(frame.getFileName() ?? '');
  const frames = stack(), own = frames.findIndex((frame) => !libraryOf(frame) && !frame.getFileName()?.startsWith('node:') && placeOfFrame(frame)?.owner === 'project');
  const inner = frames.slice(0, own < 0 ? undefined : own).filter(libraryOf);
  const frame = inner.find((each) => libraryOf(each) === libraryOf(inner.at(-1)));
  return frame && !/^(pg|pg-pool|mysql2?|ioredis|@redis|mongodb)$/.test(libraryOf(frame)) ? placeOfFrame(frame) : undefined;
}

function origin(isForPromise) {
  const frames = stack();
  let inherited = origins.get(hooks.executionAsyncResource()), inPackage, isMaker = isForPromise;
  if (frames.length === MAX_FRAMES) inherited = undefined;
  for (const frame of frames) {
    const name = frame.getFileName();
    if (frame.isAsync()) break;
    if (name === __filename && frame.getFunctionName() === 'forWaiter') { // the rest is the stack of another caller
      inherited = waiter;
      break;
    }
    if (name === __filename || name?.startsWith('node:')) continue;
    const at = (line, column) => cached(places, `${name}:${line}:${column}`, () => placeOf(name, line, column));
    let place = cached(owners, name, () => ownerOf(pathOf(name))) && at(frame.getLineNumber(), frame.getColumnNumber());
    // A query builder that an async function returns runs in that function's promise. That only knows where the function begins.
    if (place && isMaker && place.line === at(frame.getEnclosingLineNumber(), frame.getEnclosingColumnNumber())?.line) place = { owner: place.owner };
    isMaker = false;
    if (place?.owner === 'project') {
      const callers = callersOf(frame, frames, place.owner);
      return { place, callers: callers.length ? callers : [inherited?.place], sent: {} };
    }
    if (place?.owner) inPackage ??= { place, callers: callersOf(frame, frames, place.owner), sent: {} };
  }
  return inherited?.place.owner === 'project' && !inherited.isDeferred ? inherited : inPackage ?? inherited;
}

function note(text, from = origin()) {
  // One timer may send the requests of many callers. Only a retry surely belongs to the one who has set it.
  const place = from?.isDeferred && from.sent.last !== text ? undefined : from?.place;
  if (place) from.sent.last = text;
  const hex = Buffer.from(text).subarray(0, MAX_BYTES).toString('hex');
  const fields = [hex, place?.owner ?? '', place?.line ?? 0, place?.file ?? ''];
  if (place) fields.push(...[quietly(libraryLine), place, ...from.callers ?? []].map((other) => `>${other?.line ?? 0}:${other?.file ?? ''}`));
  fs.appendFileSync(path.join(__dirname, 'notes'), fields.join('\t') + '\n');
}

// Lets look see and change the arguments of each call of a method.
function before(object, method, look) {
  if (typeof object?.[method] !== 'function') return;
  object[method] = new Proxy(object[method], {
    apply(target, self, args) {
      quietly(() => look(args, self));
      return Reflect.apply(target, self, args);
    },
  });
}

// Returns a function that runs a callback for an origin, whoever calls it.
function bound(callback, from) {
  return function forWaiter(...results) {
    const outer = waiter;
    waiter = from;
    try { return callback.apply(this, results); } finally { waiter = outer; }
  };
}

function keepWaiter(args) {
  if (typeof args[0] === 'function') args[0] = bound(args[0], origin());
}

const seen = new WeakSet();
const isNew = (object) => !seen.has(object) && seen.add(object);

// Each driver is a pattern for one of its files, and a function that gets the exports of that.
const drivers = [
  [/\/pg\/lib\/(native\/)?client\.js$/, (c) => before(c.prototype, 'query', ([query]) => note(query.text ?? query))],
  [/\/pg-pool\/index\.js$/, (c) => before(c.prototype, 'connect', keepWaiter)],
  [/\/knex\/lib\/query\/querybuilder\.js$/, (c) => {
    const { then } = c.prototype;
    for (const verb of ['insert', 'update', 'del', 'delete', 'increment', 'decrement']) {
      before(c.prototype, verb, (_, builder) => origins.set(builder, origin()));
    }
    c.prototype.then = function (...args) {
      return (origins.has(this) ? bound(then, origins.get(this)) : then).apply(this, args);
    };
  }],
  [/\/mysql2?\/lib\/(base\/)?pool\.js$/i, (c) => before(c.prototype, 'getConnection', keepWaiter)],
  [/\/mysql2?\/lib\/(base\/)?connection\.js$/i, (c) => {
    if (!Object.hasOwn(c.prototype, 'query')) return;
    before(c.prototype, 'execute', ([query]) => note(query.sql ?? query));
    before(c.prototype, 'query', ([query, values], self) =>
      note(self.format(query.sql ?? query, (typeof values === 'function' ? undefined : values) ?? query.values ?? [])));
  }],
  [/\/better-sqlite3\/lib\/database\.js$/, (c) => {
    const { prepare } = c.prototype;
    before(c.prototype, 'exec', ([sql]) => note(sql));
    c.prototype.prepare = function (sql) {
      const statement = prepare.call(this, sql);
      if (!statement.readonly) for (const method of ['run', 'get', 'all']) before(statement, method, () => note(sql));
      return statement;
    };
  }],
  [/\/io(redis|valkey)\/built\/Redis\.js$/, (m) =>
    before(m.default.prototype, 'sendCommand', ([command]) => isNew(command) && note([command.name, ...command.args].join('\n')))],
  [/\/@redis\/client\/.*\/commands-queue\.js$/, (m) => before(m.default.prototype, 'addCommand', ([words]) => note(words.join('\n')))],
  [/\/amqplib\/lib\/channel\.js$/, (m) => before(m.Channel.prototype, 'sendMessage', ([, , content]) => note(content))],
  [/\/mongodb\/lib\/sdam\/server\.js$/, (m) => before(m.Server.prototype, 'command', ([first, command]) =>
    note(first.commandName ? `${first.commandName} ${first.ns.collection}` : Object.entries(command)[0].join(' ')))],
];

// Postgres.js may be an ES module, which can't be changed as it loads. But each of its queries is a promise.
function watchPostgresJS(prototype) {
  if (!prototype.cursor || !prototype.handle || !prototype.describe) return; // a bundler may have changed the name Query
  before(prototype, 'handle', (_, query) =>
    isNew(query) && note(query.strings.reduce((sql, part, n) => `${sql}$${n}${part}`), origins.get(query) ?? null));
}

// So may Nodemailer. But its transport is an emitter.
function watchNodemailer(_, emitter) {
  const prototype = Object.getPrototypeOf(emitter);
  if (prototype.sendMail && prototype.getVersionString && isNew(prototype)) before(prototype, 'sendMail', () => note('DATA'));
}

quietly(() => {
  process.setSourceMapsEnabled(true);
  hooks.createHook({
    init: (_id, type, _trigger, resource) => quietly(() => {
      if (type !== 'PROMISE' && type !== 'Timeout') return;
      const from = origin(type === 'PROMISE'), prototype = Object.getPrototypeOf(resource);
      if (from) origins.set(resource, type === 'PROMISE' ? from : { ...from, isDeferred: true });
      if (isNew(prototype)) watchPostgresJS(prototype);
    }),
  }).enable();

  const { load } = Module.prototype;
  Module.prototype.load = function (file) {
    const result = load.apply(this, arguments);
    for (const [pattern, watch] of drivers) if (pattern.test(file)) quietly(() => watch(this.exports));
    return result;
  };
  before(require('events'), 'init', watchNodemailer);
  before(require('http').Agent.prototype, 'addRequest', ([request]) => isNew(request) && note(`${request.method} ${request.path} `));
  before(globalThis, 'fetch', ([target, options]) =>
    note(`${options?.method ?? target.method ?? 'GET'} ${new URL(target.url ?? target).pathname} `));
});
