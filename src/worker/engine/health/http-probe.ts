import { connect } from "node:net";
import { childController } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";

/** No application has this page, so none computes it. */
const REQUEST =
  "HEAD /.well-known/skein-probe HTTP/1.1\r\nHost: localhost\r\nUser-Agent: skein\r\nConnection: close\r\n\r\n";
/** The limit is counted in steps, so that a stall of this process uses only one. */
const STEPS = 10;
const STEP_MS = 1000;

/** Any status counts as an answer, and so does closing the connection, as a gRPC server does. */
export async function probeHttp(
  clock: Clock,
  host: string,
  port: number,
  signal: AbortSignal,
): Promise<"answered" | "silent" | "unreachable"> {
  const { controller, release } = childController(signal);
  let result: Awaited<ReturnType<typeof probeHttp>> = "unreachable";
  const end = (): void => {
    if (result === "silent") result = "answered";
    controller.abort();
  };
  const socket = connect({ host, port }, () => (result = "silent"));
  socket.on("data", end).on("end", end).on("error", end).write(REQUEST);
  for (let step = 0; step < STEPS && !controller.signal.aborted; step++)
    await clock.sleep(STEP_MS, controller.signal);
  socket.destroy();
  release();
  return result;
}
