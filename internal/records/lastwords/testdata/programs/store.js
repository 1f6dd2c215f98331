// This program throws an exception, which its argument says what to do with.
class Log {
  append(entry) {
    return entry.term;
  }
  async compact() {
    throw Object.assign(new Error(`no snapshot covers entry ${process.pid}`), { code: "GAP" });
  }
}

const log = new Log();
const ways = {
  main: () => log.append(undefined),
  promise: () => log.compact(),
  handled: () => log.compact().catch((error) => console.error(error)).then(() => console.log("still serving")),
};
setImmediate(ways[process.argv[2]]);
