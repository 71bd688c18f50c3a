import { Resolver } from "node:dns/promises";
import { connect, isIP } from "node:net";

// Usage: `load-client RATE NAMESERVER HOST:PORT…`
//
// Closed-loop load generator: starts up to RATE requests per second, round-robin over the targets,
// and fewer if the answers are slow. Each request has its own connection and DNS lookup. Source
// ports are reused after ten seconds or more, like those of a busy client whose servers close first.
// It prints an empty line for each finished request. When stdin ends, it waits for pending requests
// and prints a `LoadReport`.

/** A failed request. `atMs` comes from `Date.now()`. */
export interface Failure {
  readonly atMs: number;
  readonly tookMs: number;
  readonly target: string;
  readonly error: string;
}

export interface LoadReport {
  readonly count: number;
  /** Time between the starts of the first and the last request. */
  readonly seconds: number;
  readonly failures: readonly Failure[];
  readonly medianMs: number;
  readonly slowestMs: number;
  /** Start time of the last request that each server answered. */
  readonly heard: Readonly<Record<string, number>>;
}

/** Long enough for an overloaded machine, so that only lost requests time out. */
const TIMEOUT_MS = 15_000;
/**
 * Requests that may wait for a nameserver or a server. A connection attempt does not count: the
 * kernel answers it however busy the servers are, and attempts to a dead host must not stop the load.
 */
const MAX_UNANSWERED = 8;
const [rate = "1", nameserver = "-", ...targets] = process.argv.slice(2);
const FIRST_PORT = 20_000;
const PORTS = Math.ceil(Number(rate) / targets.length) * 10;
const connectionCounts = new Map<string, number>();
/**
 * After fast responses, the resolver shortens its first timeout to 250 ms and doubles it with each
 * try. Five tries wait for nearly 8 s, so that a lookup survives a busy machine.
 */
const resolver = new Resolver({ timeout: 2_000, tries: 5 });
if (nameserver !== "-") resolver.setServers([nameserver]);

const failures: Failure[] = [];
const times: number[] = [];
const lastReachedMs: Record<string, number> = {};
const inFlight = new Set<Promise<void>>();
let count = 0;
let connecting = 0;

async function request(target: string): Promise<void> {
  const atMs = Date.now();
  const from = performance.now();
  try {
    const [host = "", port = ""] = target.split(":");
    const [address = host] = isIP(host) > 0 ? [host] : await resolver.resolve4(host);
    const connectMs = Date.now();
    const [server = "", stopping = ""] = (await fetchFromNextPort(address, Number(port))).split(
      " ",
    );
    lastReachedMs[server] = Math.max(lastReachedMs[server] ?? 0, atMs);
    if (stopping !== "" && connectMs > Number(stopping)) {
      throw new Error(`routed to a task ${connectMs - Number(stopping)} ms after its SIGTERM`);
    }
  } catch (error) {
    const tookMs = Math.round(performance.now() - from);
    failures.push({ atMs, tookMs, target, error: String(error) });
  }
  times.push(performance.now() - from);
  process.stdout.write("\n");
}

async function fetchFromNextPort(host: string, port: number): Promise<string> {
  const sequence = connectionCounts.get(host) ?? 0;
  connectionCounts.set(host, sequence + 1);
  try {
    return await fetchOnce(host, port, FIRST_PORT + (sequence % PORTS));
  } catch (error) {
    // The port's previous connection or another program still has it, so nothing was sent. If that
    // connection hangs, its own timeout reports it.
    const { code } = error as NodeJS.ErrnoException;
    if (code !== "EADDRNOTAVAIL" && code !== "EADDRINUSE") throw error;
    return fetchOnce(host, port, 0);
  }
}

/** Returns the response body, which starts with the server's name. */
function fetchOnce(host: string, port: number, localPort: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, localPort });
    let text = "";
    let isConnected = false;
    connecting++;
    socket.setTimeout(TIMEOUT_MS, () => {
      const from = `from port ${socket.localPort ?? 0}`;
      const connected = isConnected ? "once connected" : "before it connected";
      socket.destroy(new Error(`timed out ${connected}, ${from}, after ${text.length} characters`));
    });
    socket.setEncoding("utf8").on("data", (part: string) => (text += part));
    socket.once("error", reject);
    socket.once("connect", () => {
      isConnected = true;
      connecting--;
      socket.write("GET / HTTP/1.0\r\n\r\n");
    });
    socket.once("close", () => {
      if (!isConnected) connecting--;
      const [head = "", body = ""] = text.split("\r\n\r\n");
      if (/^HTTP\/1\.\d 200 /.test(head) && body !== "") resolve(body.trim());
      else reject(new Error(`cut off after ${JSON.stringify(text)}`));
    });
  });
}

const startMs = performance.now();
const everyMs = 1_000 / Number(rate);
const timer = setInterval(() => {
  if (inFlight.size - connecting >= MAX_UNANSWERED) return;
  const work = request(targets[count % targets.length] ?? "");
  count++;
  inFlight.add(work);
  void work.finally(() => inFlight.delete(work));
}, everyMs);

process.stdin.resume().once("end", () => {
  clearInterval(timer);
  const seconds = (performance.now() - startMs) / 1_000;
  void Promise.all(inFlight).then(() => {
    times.sort((left, right) => left - right);
    const report: LoadReport = {
      count,
      seconds,
      failures,
      medianMs: times[times.length >> 1] ?? 0,
      slowestMs: times.at(-1) ?? 0,
      heard: lastReachedMs,
    };
    process.stdout.write(JSON.stringify(report));
  });
});
