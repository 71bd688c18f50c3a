import { createServer } from "node:http";
import { hostname } from "node:os";

// An HTTP server that responds with its host name and, after SIGTERM, the time of that signal. A
// client that connected later than that time was routed to a stopping task. The server keeps
// listening for a second and until its last connection closes, so that clients can detect this and
// in-flight requests complete even on a busy machine. A request for / costs WORK_MS of CPU time.

const PORT = 8080;
const LINGER_TICKS = 10;
const LINGER_MS = 100;
let stopping = "";
const server = createServer((request, response) => {
  if (request.url === "/") work(Number(process.env["WORK_MS"] ?? 0));
  response.setHeader("connection", "close").end(`${hostname()} ${stopping}\n`);
});
server.listen(PORT, "0.0.0.0", 1_024);
process.once("SIGTERM", () => {
  stopping = String(Date.now());
  linger(LINGER_TICKS);
});

/**
 * Uses several short timers, so that pending connections are accepted even after a long CPU stall.
 */
function linger(times: number): void {
  setTimeout(() => {
    server.getConnections((_error, count) => {
      if (times <= 1 && count === 0) server.close();
      else linger(times - 1);
    });
  }, LINGER_MS);
}

function work(ms: number): void {
  const usedMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
  for (const endMs = usedMs() + ms; usedMs() < endMs;);
}
